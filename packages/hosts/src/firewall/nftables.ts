import {
  anyOf,
  type InputChain,
  isDevice,
  isInNetwork,
  isProtocol,
  type Match,
  not,
  type Packet,
  type Rule,
} from './rules.js';

// The parts of libnftables-json(5) that are read.
interface Selector {
  readonly payload?: { readonly protocol?: string; readonly field?: string };
  readonly meta?: { readonly key: string };
  readonly ct?: { readonly key: string };
}
type Value =
  | string
  | number
  | Value[]
  | {
      readonly set?: Value;
      readonly range?: [Value, Value];
      readonly prefix?: { addr: string; len: number };
    };
interface Statement {
  readonly match?: { readonly op: string; readonly left: Selector; readonly right: Value };
  readonly vmap?: { readonly key: Selector; readonly data: { readonly set?: [Value, Statement][] } };
  readonly jump?: { readonly target: string };
  readonly goto?: { readonly target: string };
}
type Place = Pick<InputChain, 'family' | 'table'>;

/** The output of `nft --json list ruleset`. */
export interface Ruleset {
  readonly nftables?: readonly {
    readonly table?: { readonly family: string; readonly name: string; readonly flags?: unknown };
    readonly chain?: Place & { readonly name: string; readonly hook?: string; readonly policy?: string };
    readonly rule?: Place & { readonly chain: string; readonly expr?: readonly (Statement | null)[] };
  }[];
}

const verdicts: Readonly<Record<string, Rule['verdict']>> = {
  drop: 'drop',
  reject: 'drop',
  return: 'return',
  jump: 'jump',
  goto: 'goto',
};

function equals(field: string, value: Value, packet: Packet): Match {
  if (Array.isArray(value)) return anyOf(value.map((one) => equals(field, one, packet)));
  if (typeof value === 'object') {
    const { set, range, prefix } = value;
    if (set !== undefined) return equals(field, set, packet);
    if (prefix !== undefined) return equals(field, `${prefix.addr}/${prefix.len}`, packet);
    if (range === undefined || field !== 'dport') return undefined;
    return Number(range[0]) <= packet.port && packet.port <= Number(range[1]);
  }
  if (String(value).startsWith('@')) return undefined;
  switch (field) {
    case 'dport':
      return typeof value === 'number' ? value === packet.port : undefined;
    case 'sport':
      return Number(value) < 1024 ? false : undefined;
    case 'saddr':
      return isInNetwork(String(value), packet.source);
    case 'daddr':
      return isInNetwork(String(value), undefined);
    case 'protocol':
    case 'nexthdr':
    case 'meta l4proto':
      return isProtocol(value, packet);
    case 'meta nfproto':
      return value === `ipv${packet.family}`;
    case 'meta protocol':
      return value === (packet.family === 4 ? 'ip' : 'ip6');
    case 'meta iif':
    case 'meta iifname':
      return isDevice(String(value), packet);
    case 'ct state':
      return value === 'new';
    case 'ct status':
      return value === 'dnat' ? false : undefined;
    default:
      return undefined;
  }
}

function matches({ op, left, right }: NonNullable<Statement['match']>, packet: Packet): Match {
  const { payload, meta, ct } = left;
  const header = payload?.protocol;
  if (header !== undefined && !['th', packet.protocol, packet.family === 4 ? 'ip' : 'ip6'].includes(header))
    return /^(ether|vlan)$/.test(header) ? undefined : false;
  const match = equals(payload?.field ?? (meta ? `meta ${meta.key}` : `ct ${ct?.key}`), right, packet);
  if (op === '!=') return not(match);
  return op === '==' || op === 'in' ? match : undefined;
}

/** A verdict map becomes a rule for each entry. */
function rulesOf(statements: readonly (Statement | null)[], before: Rule['conditions'] = []): Rule[] {
  const conditions = [...before];
  for (const statement of statements) {
    const [kind = ''] = Object.keys(statement ?? {});
    const { match, vmap, jump, goto } = statement ?? {};
    if (vmap?.data.set !== undefined)
      return vmap.data.set.flatMap(([right, verdict]) =>
        rulesOf([{ match: { op: '==', left: vmap.key, right } }, verdict], conditions),
      );
    if (match !== undefined) conditions.push((packet) => matches(match, packet));
    else if (/^(limit|quota|meter|set|ct count)$/.test(kind)) conditions.push(() => undefined);
    else if (!/^(counter|log|mangle|continue|ct helper)$/.test(kind))
      return [{ conditions, verdict: verdicts[kind] ?? 'accept', target: (jump ?? goto)?.target }];
  }
  return [];
}

/** The input chains of the active tables. */
export function parseNftables({ nftables = [] }: Ruleset): InputChain[] {
  const tables = new Map<string, Map<string, Rule[]>>();
  const inputs: InputChain[] = [];
  for (const { table, chain, rule } of nftables) {
    // Not a test for `dormant`, which nft 1.0.6 fails to print.
    const isActive = [table?.flags ?? []].flat().every((flag) => flag === 'owner' || flag === 'persist');
    if (table && isActive && /^(ip|ip6|inet)$/.test(table.family))
      tables.set(`${table.family} ${table.name}`, new Map());
    const place = chain ?? rule;
    const chains = place && tables.get(`${place.family} ${place.table}`);
    if (chains === undefined) continue;
    if (chain) chains.set(chain.name, []);
    if (rule) chains.get(rule.chain)?.push(...rulesOf(rule.expr ?? []));
    if (chain?.hook === 'input')
      inputs.push({ ...chain, tool: 'nftables', dropsByDefault: chain.policy === 'drop', chains });
  }
  return inputs;
}
