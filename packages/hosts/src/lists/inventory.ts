import { plainText } from '@shoal/common';
import { listed } from '@shoal/common/words';
import { type Entry, listError } from './entry.js';

/** An inventory can be larger than the group that is selected from it. */
const mostMentions = 50_000;

/** Ansible variables by name. */
export type Variables = Record<string, string>;

/** A group of an inventory. */
export interface Group {
  readonly parents: Set<string>;
  readonly variables: Variables;
}

interface Host {
  readonly line: number | undefined;
  readonly groups: Set<string>;
  readonly variables: Variables;
}

const fields = {
  ssh: ['ansible_ssh_host', 'ansible_host'],
  user: ['ansible_ssh_user', 'ansible_user'],
  port: ['ansible_ssh_port', 'ansible_port'],
  site: ['shoal_site'],
  fingerprint: ['shoal_fingerprint'],
};

/** Variables that change how Ansible connects, and that Shoal doesn't follow. */
const unsupported = [
  'ansible_ssh_args',
  'ansible_ssh_common_args',
  'ansible_ssh_extra_args',
  'ansible_ssh_private_key_file',
  'ansible_private_key_file',
  'ansible_paramiko_proxy_command',
];

const relevant = [
  ...Object.values(fields).flat(),
  ...unsupported,
  'ansible_connection',
  'ansible_group_priority',
];

const isMiscased = (name: string): boolean =>
  !relevant.includes(name) && relevant.includes(name.toLowerCase());

/** Copies the variables that matter here. Others, which may be secrets, aren't kept. */
export function assignVariables(to: Variables, from: Readonly<Record<string, unknown>>): void {
  for (const name of relevant) {
    const value = from[name] ?? undefined;
    if (value !== undefined) to[name] = typeof value === 'object' ? '(a list or mapping)' : String(value);
  }
  // Only the name is kept, for a warning.
  for (const name of Object.keys(from).filter(isMiscased)) to[name] = '';
}

/** The hosts and groups of an Ansible inventory, in either format. */
export class Inventory {
  readonly source: string;
  readonly #groups = new Map<string, Group>();
  readonly #hosts = new Map<string, Host>();
  readonly #depths = new Map([['all', 0]]);
  #mentions = 0;

  constructor(source: string) {
    this.source = source;
    this.group('all');
  }

  /** Creates the group if it is new. */
  group(name: string): Group {
    const group = this.#groups.get(name) ?? { parents: new Set(), variables: {} };
    this.#groups.set(name, group);
    return group;
  }

  /** `pattern`: a name with optional ranges and port, such as `web-[01:10]:2222`. */
  addHosts(
    group: string,
    pattern: string,
    variables: Readonly<Record<string, unknown>>,
    line?: number,
  ): void {
    const place = line === undefined ? this.source : `${this.source}:${line}`;
    if (pattern.length > 400) throw listError(place, `expected a host, found ${pattern.length} characters`);
    for (const written of expand(pattern, place)) {
      if (++this.#mentions > mostMentions) throw listError(place, `more than ${mostMentions} hosts`);
      const [, name = written, port] = /^([^:]+):(\d+)$/.exec(written) ?? [];
      const host = this.#hosts.get(name) ?? { line, groups: new Set(), variables: {} };
      if (port !== undefined && port !== (host.variables['ansible_port'] ?? port))
        throw listError(place, `${plainText(name)} is listed with two ports`, 'Give each host its own name.');
      this.#hosts.set(name, host);
      host.groups.add(group);
      assignVariables(host.variables, { ansible_port: port });
      assignVariables(host.variables, variables);
    }
  }

  /** The hosts of a group and its children. */
  entries(group: string, warn: (text: string) => void): Entry[] {
    if (!this.#groups.has(group))
      throw listError(
        this.source,
        `no group "${plainText(group)}"`,
        `Its groups: ${plainText(listed([...this.#groups.keys()], 20), 600)}`,
      );
    return [...this.#hosts].flatMap(([name, host]) => {
      const groups = this.#groupsOf(host);
      if (!groups.includes(group)) return [];
      const variables: Variables = Object.assign(
        {},
        ...groups.map((each) => this.group(each).variables),
        host.variables,
      );
      if (!/ssh$|^smart$|^paramiko$/.test(variables['ansible_connection'] ?? 'ssh')) {
        warn(`${this.source}: skipped ${plainText(name)}, because its ansible_connection isn't SSH`);
        return [];
      }
      for (const variable of unsupported.filter((each) => each in variables))
        warn(`${this.source}: ${variable} is ignored. Put that setting into ssh_config`);
      for (const variable of Object.keys(variables).filter(isMiscased))
        warn(`${this.source}: ${variable} is ignored, as in Ansible. Write it in lowercase`);
      const values = Object.entries(fields).map(([field, names]) => [
        field,
        names.map((each) => variables[each]).find(Boolean),
      ]);
      const entry: Entry = { line: host.line, ...Object.fromEntries(values) };
      return entry.ssh === undefined
        ? { ...entry, ssh: name }
        : { ...entry, name: name.toLowerCase().replaceAll('_', '-') };
    });
  }

  /** In Ansible's order of precedence, lowest first: parents before children, then by priority and name. */
  #groupsOf(host: Host): string[] {
    const groups = new Set(['all', ...host.groups]);
    for (const name of groups) for (const parent of this.group(name).parents) groups.add(parent);
    const priority = (name: string) => Number(this.group(name).variables['ansible_group_priority'] ?? 1);
    return [...groups].sort().sort((a, b) => this.#depth(a) - this.#depth(b) || priority(a) - priority(b));
  }

  #depth(name: string, level = 0): number {
    if (level > 50)
      throw listError(
        this.source,
        `group "${plainText(name)}" contains itself, or is nested more than 50 deep`,
      );
    const depth =
      this.#depths.get(name) ??
      1 + Math.max(0, ...[...this.group(name).parents].map((parent) => this.#depth(parent, level + 1)));
    this.#depths.set(name, depth);
    return depth;
  }
}

function* expand(pattern: string, place: string): Generator<string> {
  const range = /\[(\d{0,9}:\d{1,9}|[a-z]:[a-z])(?::(\d+))?\]/i.exec(pattern);
  if (range === null) return yield pattern;
  const [from = '', to = ''] = range[1]?.split(':') ?? [];
  const radix = /\d/.test(to) ? 10 : 36;
  const [first, last, step] = [
    Number.parseInt(from || '0', radix),
    Number.parseInt(to, radix),
    Number(range[2] ?? 1),
  ];
  if (first > last || step < 1) throw listError(place, `expected an ascending range, found ${range[0]}`);
  for (let value = first; value <= last; value += step)
    yield* expand(pattern.replace(range[0], value.toString(radix).padStart(from.length, '0')), place);
}
