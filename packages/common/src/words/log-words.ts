import { logTypeOf } from '../logs/log-search/log-type.js';

const sourceTitles: ReadonlyMap<string, string> = new Map([
  ['access', 'Access log'],
  ['error', 'Error log'],
  ['journal', 'System log'],
  ['output', 'Output'],
  ['etcd', 'etcd log'],
  ['keycloak', 'Keycloak log'],
  ['monitor', 'Monitor log'],
  ['patroni', 'Patroni log'],
  ['postgresql', 'PostgreSQL log'],
]);

/** The name that people know for a blueprint's log source: `Access log` for `access`, `Access log 2` for `access-2`. */
export function logSourceTitle(source: string): string {
  const [, name = source, number] = /^(.+)-(\d+)$/.exec(source) ?? [];
  const title = sourceTitles.get(logTypeOf(name));
  if (title === undefined) return source;
  return number === undefined ? title : `${title} ${number}`;
}

/** The source with this title, in any case if it has a space. Any other text is the name of a source already. */
export function logSourceOf(text: string): string {
  const [, title = text, number] = /^(.+) (\d+)$/.exec(text) ?? [];
  const isSame = (known: string): boolean =>
    text.includes(' ') ? known.toLowerCase() === title.toLowerCase() : known === title;
  const [name] = [...sourceTitles].find(([, known]) => isSame(known)) ?? [];
  if (name === undefined) return text;
  return number === undefined ? name : `${name}-${number}`;
}

/** Examples of a search, each with what it finds. */
export const logSearchExamples: readonly (readonly [string, string])[] = [
  ['timeout upstream', 'both words, in upper or lower case'],
  ['time*', 'words that start with "time"'],
  ['"connection refused"', 'this phrase'],
  ['-health', 'lines without this word'],
  ['status=502', 'a field with this value'],
  ['status=5*', 'a field that starts with 5'],
  ['level!=info', 'a field with another value'],
  ['duration>1', 'a field with a greater number; also <, <=, >='],
];

/** Explains the output of `log.usage`. */
export function logUsageText(
  {
    sources,
    maxBytes,
    maxAgeMs,
  }: { sources: readonly { bytes: number }[]; maxBytes: number; maxAgeMs: number },
  format: Readonly<Record<'bytes' | 'duration', (value: number) => string>>,
): string {
  const total = sources.reduce((sum, { bytes }) => sum + bytes, 0);
  return [
    sources.length === 0 ? 'No lines are stored.' : `These logs take ${format.bytes(total)}.`,
    `A controller keeps up to ${format.bytes(maxBytes)} for ${format.duration(maxAgeMs)} (retention.logs).`,
    'When that is full, the largest source loses its oldest lines.',
  ].join('\n');
}
