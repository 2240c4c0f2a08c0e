import {
  type InputChain,
  isDevice,
  isInNetwork,
  isProtocol,
  type Match,
  not,
  type Packet,
  type Rule,
} from './rules.js';

const passingTargets = /^(LOG|NFLOG|AUDIT|MARK|CONNMARK|SET|TCPMSS)$/;
const verdicts: Readonly<Record<string, Rule['verdict']>> = {
  DROP: 'drop',
  REJECT: 'drop',
  RETURN: 'return',
};

function matches(option: string, value: string, packet: Packet): Match {
  switch (option) {
    case '-m':
      return /^(tcp|udp|multiport|conntrack|state|addrtype|pkttype|comment)$/.test(value) || undefined;
    case '--comment':
      return true;
    case '-p':
      return isProtocol(value, packet);
    case '-i':
      return isDevice(value, packet);
    case '-s':
      return isInNetwork(value, packet.source);
    case '-d':
      return isInNetwork(value, undefined);
    case '--dport':
    case '--dports':
      return value.split(',').some((range) => {
        const [first = 0, last = first] = range.split(':').map(Number);
        return first <= packet.port && packet.port <= last;
      });
    case '--sport':
      return Number(value) < 1024 ? false : undefined;
    case '--state':
    case '--ctstate':
      return value.includes('NEW');
    case '--dst-type':
      return value.includes('LOCAL');
    case '--pkt-type':
      return value === 'unicast';
    default:
      return undefined;
  }
}

function ruleOf(text: string, chains: InputChain['chains']): Rule | undefined {
  const conditions: Rule['conditions'][number][] = [];
  const options = text.replace(/"(\\.|[^"\\])*"|(?<=--comment )\S+/g, 'text');
  for (const [, negation, option = '', value = ''] of options.matchAll(/ (! )?(-\S+)(?: ([^-!]\S*))?/g)) {
    if (option === '-j' || option === '-g') {
      if (chains.has(value)) return { conditions, verdict: option === '-j' ? 'jump' : 'goto', target: value };
      return passingTargets.test(value) ? undefined : { conditions, verdict: verdicts[value] ?? 'accept' };
    }
    conditions.push((packet) =>
      negation ? not(matches(option, value, packet)) : matches(option, value, packet),
    );
  }
  return undefined;
}

/** Reads the table `filter` from the output of iptables-save. */
export function parseIptables(output: string, family: 'ip' | 'ip6'): InputChain[] {
  const [table] = /^\*filter$.*?^COMMIT$/ms.exec(output) ?? [];
  if (table === undefined) return [];
  const chains = new Map<string, Rule[]>();
  for (const [, name = ''] of table.matchAll(/^:(\S+)/gm)) chains.set(name, []);
  for (const [, name = '', text = ''] of table.matchAll(/^-A (\S+)(.*)/gm)) {
    const rule = ruleOf(text, chains);
    if (rule !== undefined) chains.get(name)?.push(rule);
  }
  const dropsByDefault = /^:INPUT DROP/m.test(table);
  return [{ tool: 'iptables', family, table: 'filter', name: 'INPUT', dropsByDefault, chains }];
}
