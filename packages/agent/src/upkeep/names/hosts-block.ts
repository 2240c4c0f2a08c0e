import { isIP } from 'node:net';
import { nodeNamePattern } from '@shoal/common';

const begin = '# BEGIN shoal nodes (changes are overwritten)';
const end = '# END shoal nodes';
/**
 * Every line of the block is marked, so damaged markers never make Shoal delete somebody else's lines. The
 * packages' removal scripts match the same lines.
 */
const ownLine = /^[ \t]*# (BEGIN|END) shoal nodes[^\r\n]*\s*$|^[^\r\n]*[ \t]# shoal-node\s*$/;
const nodeName = new RegExp(nodeNamePattern);

/**
 * The text of a hosts file with a block of these nodes, or (undefined) without one. All other lines stay as they
 * are, and names that they define are left to them.
 */
export function withHostsBlock(text: string, addresses: ReadonlyMap<string, string> | undefined): string {
  const lines = text.split(/(?<=\n)/);
  const others = lines.filter((line) => !ownLine.test(line));
  if (addresses === undefined) return others.join('');
  const defined = new Set(
    others.flatMap((line) => (line.split('#')[0] ?? '').trim().toLowerCase().split(/\s+/).slice(1)),
  );
  const entries = [...addresses]
    .filter(([name, address]) => nodeName.test(name) && name !== 'localhost' && isIP(address) !== 0)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, address]) =>
      defined.has(name) ? `# ${name} is defined outside this block` : `${address}\t${name}`,
    )
    .map((entry) => `${entry}\t# shoal-node\n`);
  const found = lines.findIndex((line) => ownLine.test(line));
  // A last line without a line end stays the last one.
  const place = found >= 0 ? found : others.length - (text.endsWith('\n') ? 0 : 1);
  return others.toSpliced(place, 0, `${begin}\n${entries.join('')}${end}\n`).join('');
}
