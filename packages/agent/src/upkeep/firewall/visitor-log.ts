import { admitsVisitor, groupBy, isPublicAddress, type Visitor } from '@shoal/common';
import type { Addresses, Guard } from './guards.js';
import type { Identity } from './identities.js';
import type { Sighting } from './sightings.js';

/** The rules that were in force. */
export interface LoadedRules {
  readonly guards: readonly Guard[];
  readonly identities: readonly Identity[];
  readonly addresses: Addresses;
}

/** A weekly job keeps a recording port open. */
const keptMs = 8 * 24 * 3_600_000;
/** For each service and outcome. */
const most = { internet: 10, others: 30 };

const keyOf = ({ service, protocol, port, address, caller }: Visitor): string =>
  [service, protocol, port, address, caller].join();

function outcomeOf(
  { rule }: Guard,
  who: Pick<Visitor, 'address' | 'caller'>,
  addresses: Addresses,
): Visitor['outcome'] {
  if (rule === undefined || admitsVisitor({ ...rule, services: [] }, who, addresses.hostsOf))
    return 'admitted';
  if (rule.tolerates === 'nobody') return 'refused';
  if (rule.tolerates === 'anyone' || who.caller !== '') return 'recorded';
  return rule.tolerates === 'nodes' && addresses.nodes().includes(who.address) ? 'recorded' : 'refused';
}

/** Who was seen at which service. */
export function visitorsOf(
  sightings: readonly Sighting[],
  { guards, identities, addresses }: LoadedRules,
  now: number,
): Visitor[] {
  const byPort = groupBy(guards, ({ protocol, port }) => `${protocol} ${port}`);
  return sightings.flatMap(({ address, protocol, port, mark }): Visitor | [] => {
    const candidates = byPort.get(`${protocol} ${port}`) ?? [];
    const own = candidates.filter(({ isOwn }) => isOwn);
    const guard =
      mark === undefined
        ? (own.find(({ addresses: at }) => at === 'any' || at.includes(addresses.own[0] ?? '')) ?? own[0])
        : (candidates.find(({ addresses: at }) => at !== 'any' && at.includes(address)) ?? own[0]);
    const caller = mark === undefined ? '' : identities.find((one) => one.mark === mark)?.services[0];
    if (guard === undefined || caller === undefined) return [];
    const who = { address: caller === '' ? address : '', caller };
    const outcome = outcomeOf(guard, who, addresses);
    const isElsewhere = outcome !== 'admitted' && admitsVisitor(guard.rule, who, addresses.hostsOf);
    const place = { service: guard.service, portName: guard.name, port, protocol };
    return { ...place, ...who, outcome, ...(isElsewhere && { isElsewhere }), lastAt: now };
  });
}

/** The visitors that are still worth knowing, the newest first. Those that the spec has admitted meanwhile are dropped. */
export function keptVisitors(
  visitors: readonly Visitor[],
  { guards, addresses }: Omit<LoadedRules, 'identities'>,
  now: number,
): Visitor[] {
  const byPort = groupBy(guards, ({ service, protocol, port }) => [service, protocol, port].join());
  const matters = (visitor: Visitor): boolean => {
    const { service, protocol, port, outcome, lastAt } = visitor;
    const [guard] = byPort.get([service, protocol, port].join()) ?? [];
    if (now - lastAt > keptMs || !guards.some((one) => one.service === service)) return false;
    // A port that only its program knows is gone while that restarts.
    if (guard === undefined) return true;
    const isLinked =
      outcome !== 'admitted' && !visitor.isElsewhere && admitsVisitor(guard.rule, visitor, addresses.hostsOf);
    return !isLinked && outcomeOf(guard, visitor, addresses) === outcome;
  };
  const newest = [
    ...new Map(visitors.toSorted((a, b) => a.lastAt - b.lastAt).map((one) => [keyOf(one), one])).values(),
  ];
  const groups = groupBy(
    newest.filter(matters).sort((a, b) => b.lastAt - a.lastAt),
    ({ service, outcome, address }) => `${service} ${outcome} ${isPublicAddress(address)}`,
  );
  return [...groups.values()].flatMap((same) =>
    same.slice(0, isPublicAddress(same[0]?.address ?? '') ? most.internet : most.others),
  );
}
