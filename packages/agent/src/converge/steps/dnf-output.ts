/** What dnf would do, by package name. */
export interface Transaction {
  /** New packages. A new kernel is one, because it is installed beside the old one. */
  readonly added: readonly string[];
  /** Upgraded or downgraded. */
  readonly changed: readonly string[];
  /** Removed, or replaced by a package of another name. */
  readonly removed: readonly string[];
}

/** Reads the table of `dnf --assumeno`. Undefined if dnf failed before it had a transaction. */
export function readTransaction(lines: readonly string[]): Transaction | undefined {
  const text = `${lines.join('\n')}\n`;
  if (!/^(Transaction Summary|Nothing to do)/m.test(text)) return undefined;
  const rowsBelow = (heading: string): string =>
    [...text.matchAll(new RegExp(`^(?:${heading}).*:\\n((?: .*\\n)+)`, 'gm'))]
      .map(([, rows]) => rows)
      .join('');
  const names = (rows: string, row: RegExp): string[] => [
    ...new Set([...rows.matchAll(row)].map(([, name = '']) => name)),
  ];
  // Name, processor, version. A long name continues on the next line.
  const row = /^ (\S+)\s+\w+\s+\S+-\S+/gm;
  const added = names(rowsBelow('Installing'), row);
  const changed = names(rowsBelow('Upgrading|Downgrading'), row);
  const replaced = names(text, /^ +replacing +(\S+?)(?:\.(?:noarch|x86_64|i686|aarch64))?\s/gm);
  const gone = [...names(rowsBelow('Removing'), row), ...replaced];
  return { added, changed, removed: gone.filter((name) => ![...added, ...changed].includes(name)) };
}

/** Whether `1:1.20.1-14.el9` is the wanted version, which may leave out the epoch and the release. */
export function isVersion(installed: string, wanted: string): boolean {
  const withEpoch = installed.includes(':') ? installed : `0:${installed}`;
  const compared = wanted.includes(':') ? withEpoch : withEpoch.replace(/^\d+:/, '');
  return compared === wanted || compared.startsWith(`${wanted}-`);
}

/** libcurl's errors of DNS, connection and transfer, and the answers of an overloaded server. */
const away = /Curl error \((5|6|7|18|28|52|55|56)\)|Status code: (408|429|5\d\d)/;

/** Why dnf or rpm failed, and whether a later attempt may succeed. Undefined if its output doesn't say. */
export function dnfProblem(lines: readonly string[]): { reason: string; passes: boolean } | undefined {
  const text = lines.join('\n');
  const lasting = (reason: string) => ({ reason, passes: false });
  if (/No space left on device|more space (needed )?on the/.test(text))
    return lasting('no space left on the disk');
  if (/GPG check FAILED|Signature verification failed/.test(text))
    return lasting("a package isn't signed with a key that this host trusts");
  if (/transaction lock/.test(text)) return { reason: 'rpm is in use by another process', passes: true };
  if (away.test(text)) return { reason: "the package servers can't be reached", passes: true };
  const [, filter] = /filtered out by (\w+) filtering/.exec(text) ?? [];
  if (filter === 'modular')
    return lasting("it is in a module stream that isn't enabled; see dnf module list");
  if (filter !== undefined) return lasting('dnf excludes it on this host; see dnf.conf and dnf versionlock');
  if (/No match for argument/.test(text)) return lasting("it isn't in this host's dnf repositories");
  const [, said] =
    /^ +- (nothing provides .+)/m.exec(text) ?? /^(?:[Ee]rror|Problem):\s+(\S.*)/m.exec(text) ?? [];
  return said === undefined ? undefined : lasting(said);
}
