import { messageOf, withPlainLineEnds } from '@shoal/common';
import { listed } from '@shoal/common/words';
import { parseTarget, type Target, type TargetInput } from '../ssh/target.js';
import { csvEntries, findHeader } from './csv.js';
import { type Entry, listError, longestList, mostHosts } from './entry.js';
import { iniInventory } from './ini.js';
import { yamlInventory } from './yaml.js';

/** How to read a list. */
export interface ListOptions {
  /** Its name in messages. Default: `the list`. */
  readonly source?: string | undefined;
  /** Selects an inventory's group, with its children. Default: all hosts. */
  readonly group?: string | undefined;
  /** For hosts that have none of their own. */
  readonly defaults?: Pick<TargetInput, 'user' | 'port' | 'site'>;
  /** Is told which columns, variables and hosts are ignored. */
  readonly onWarning?: (text: string) => void;
}

/**
 * Reads CSV, an Ansible inventory, or one `[user@]host[:port]` per line. The content decides the format.
 * @throws ShoalError `host-list-invalid`, also if it has no hosts or the same one twice
 */
export function parseHostList(text: string, options: ListOptions = {}): Target[] {
  const { source = 'the list', group, defaults } = options;
  if (text.length > longestList)
    throw listError(source, `more than ${longestList} characters`, 'Split the list.');
  const warnings = new Set<string>();
  const entries = entriesOf(withPlainLineEnds(text.replace(/^\uFEFF/, '')), source, group, (warning) =>
    warnings.add(warning),
  );
  for (const warning of warnings) options.onWarning?.(warning);
  if (entries.length === 0)
    throw listError(source, group === undefined ? 'no hosts' : 'no hosts in that group');
  if (entries.length > mostHosts)
    throw listError(
      source,
      `${entries.length} hosts, expected at most ${mostHosts}`,
      'Split the list, or select a group.',
    );
  const problems: string[] = [];
  const targets: Target[] = [];
  for (const entry of entries) {
    try {
      const target = parseTarget({
        ...entry,
        user: entry.user || defaults?.user,
        port: entry.port || defaults?.port,
        site: entry.site || defaults?.site,
      });
      checkDistinct(target, targets);
      targets.push(target);
    } catch (error) {
      problems.push(`${entry.line === undefined ? '' : `line ${entry.line}: `}${messageOf(error)}`);
    }
  }
  if (problems.length === 0) return targets;
  throw listError(
    source,
    problems.length === 1
      ? problems.join()
      : `${problems.length} problems\n  ${listed(problems, 20, '\n  ')}`,
  );
}

function entriesOf(
  text: string,
  source: string,
  group: string | undefined,
  warn: (text: string) => void,
): Entry[] {
  if (/^```/m.test(text)) throw listError(source, 'remove the Markdown fence (```) around the text');
  // A group's name, such as `"server",`, can look like headings.
  const isJson = /^\s*(\{|\[\s*["{])|\n\{\n/.test(text);
  const header = isJson || /^\[[\w.-]+:children\]/m.test(text) ? undefined : findHeader(text);
  if (header !== undefined) {
    if (group !== undefined)
      throw listError(source, 'CSV has no groups', 'Only an Ansible inventory has them.');
    return csvEntries(text, header, source, warn);
  }
  if (text.startsWith('$ANSIBLE_VAULT') || text.startsWith('#!'))
    throw listError(
      source,
      'this inventory is encrypted, or is a program',
      'Use the output of: ansible-inventory --list',
    );
  const first = text.split('\n').find((line) => !/^\s*([#;]|$)/.test(line)) ?? '';
  const read = isJson || /^\s*(---|- |%YAML|\{|[^\s=]+:(\s|$))/.test(first) ? yamlInventory : iniInventory;
  return read(text, source).entries(group ?? 'all', warn);
}

function checkDistinct(target: Target, earlier: readonly Target[]): void {
  for (const { name, host, port = 22 } of earlier) {
    if (name === target.name) throw listError(name, 'listed twice');
    if (host.toLowerCase() === target.host.toLowerCase() && port === (target.port ?? 22))
      throw listError(target.name, `same address as ${name}: ${host}`);
  }
}
