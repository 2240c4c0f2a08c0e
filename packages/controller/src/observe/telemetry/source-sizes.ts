import type { StoredLine } from './log-line.js';

/** `weight`: in proportion to the space that the lines take. `oldest`: ms since the epoch. */
type SourceSize = [weight: number, lines: number, oldest: number];

/** What each source has in a block, chunk or segment, by `sourceKey`. */
export type SourceSizes = Readonly<Record<string, Readonly<SourceSize>>>;

/** The key of the lines that an earlier version stored, and of sources beyond the limits. */
export const otherSources = '';

/** With these limits, the sizes fit into a block's header. */
const mostSources = 128;
const longestKey = 160;

/** Names of services contain no slash. */
export function sourceKey(service: string, source: string): string {
  return `${service}/${source}`;
}

/** Both names are empty for `otherSources`. */
export function parseSourceKey(key: string): { service: string; source: string } {
  const [service = '', ...source] = key.split('/');
  return { service, source: source.join('/') };
}

function entryOf(sizes: Map<string, SourceSize>, wanted: string): SourceSize {
  const fits = sizes.has(wanted) || (sizes.size < mostSources && wanted.length <= longestKey);
  const key = fits ? wanted : otherSources;
  const entry = sizes.get(key) ?? [0, 0, Number.POSITIVE_INFINITY];
  sizes.set(key, entry);
  return entry;
}

function add(entry: SourceSize, weight: number, lines: number, oldest: number): void {
  entry[0] += weight;
  entry[1] += lines;
  entry[2] = Math.min(entry[2], oldest);
}

/** The weights are the lengths of the texts. */
export function sizesOfLines(lines: readonly StoredLine<{ readonly length: number }>[]): SourceSizes {
  const sizes = new Map<string, SourceSize>();
  let entry: SourceSize | undefined;
  let before = lines[0];
  for (const line of lines) {
    if (entry === undefined || line[2] !== before?.[2] || line[3] !== before[3])
      entry = entryOf(sizes, sourceKey(line[2], line[3]));
    add(entry, line[4].length + 1, 1, line[1]);
    before = line;
  }
  return Object.fromEntries(sizes);
}

/** Adds up sizes whose weights have the same unit. */
export function sumSizes(all: readonly SourceSizes[]): SourceSizes {
  const sum = new Map<string, SourceSize>();
  for (const sizes of all) for (const [key, size] of Object.entries(sizes)) add(entryOf(sum, key), ...size);
  return Object.fromEntries(sum);
}

/** The same sizes with weights that add up to `bytes`, except for rounding. */
export function scaleSizes(sizes: SourceSizes, bytes: number): SourceSizes {
  const total = Object.values(sizes).reduce((sum, [weight]) => sum + weight, 0);
  return Object.fromEntries(
    Object.entries(sizes).map(([key, [weight, ...rest]]) => [
      key,
      [Math.ceil((weight * bytes) / total), ...rest],
    ]),
  );
}

/** The sizes of lines whose sources weren't recorded. */
export function unknownSizes(bytes: number, lines: number, oldest: number): SourceSizes {
  return lines === 0 ? {} : { [otherSources]: [bytes, lines, oldest] };
}
