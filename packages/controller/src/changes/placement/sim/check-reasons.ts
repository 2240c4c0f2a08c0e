import { replacesAfter } from './check-constraints.js';
import { allows, atSite, type GroundTruth, portOf, unreserved } from './truth.js';
import type { SimNode, SimService } from './world.js';

const spreadWords = 'its location has too many instances';

/** The sentences of an answer that aren't true. An unknown sentence is false. */
export function* falseReasons(truth: GroundTruth): Generator<string> {
  const { world, answer, live, count } = truth;
  const nodeOf = (name: string): SimNode => world.nodes.find((node) => node.name === name) as SimNode;
  for (const { node, action, reason } of answer.changes) {
    const isTrue = (action === 'start' ? isWhyItStarts : isWhyItStops)(truth, nodeOf(node), reason);
    if (!isTrue) yield `false: ${action} ${node}: ${reason}`;
  }
  const { shortage } = answer;
  if (shortage === undefined) {
    if (live.length < count) yield 'a shortage is not reported';
    return;
  }
  const [head, why = ''] = shortage.split(' have a node. ');
  if (live.length >= count || head !== `only ${live.length} of ${count} instances`) yield `false: ${head}`;
  if (why === 'A node runs at most one, and there are no other nodes' && live.length === world.nodes.length)
    return;
  for (const group of why.split('; ')) {
    const [names = '', reason = ''] = group.replaceAll(/ and \d+ more/g, '').split(': ');
    for (const node of names.split(', ').map(nodeOf))
      if (live.includes(node) || !isWhyNot(truth, node, reason)) yield `false: ${node.name}: ${reason}`;
  }
}

/** Reasons that hold for running and new instances alike. */
function isConflict(
  truth: GroundTruth,
  node: SimNode,
  reason: string,
  others: readonly SimService[],
): boolean {
  const { service } = truth;
  const port = portOf(service, node);
  if (reason === 'not among `nodes`') return !allows(service, node);
  if (reason === `down for more than ${service.moveAfter === 120 ? '2m' : '10s'}`) return truth.isGone(node);
  if (reason === `less than ${service.memory}.0 GiB of unreserved memory`)
    return unreserved(node, others) < service.memory;
  return others.some(
    (other) => portOf(other, node) === port && reason === `service ${other.name} uses port ${port}`,
  );
}

function isWhyNot(truth: GroundTruth, node: SimNode, reason: string): boolean {
  if (reason === 'offline') return node.state === 'offline' || node.state === 'missing';
  if (reason === 'drained') return node.state === 'drained';
  if (reason === 'an instance failed to start') return truth.service.failed.includes(node.name);
  if (reason === 'online for too short a time') return !truth.isSettled(node, replacesAfter);
  return isConflict(truth, node, reason, truth.finally(node));
}

function isWhyItStops(truth: GroundTruth, node: SimNode, reason: string): boolean {
  const { world, service, before, live, count } = truth;
  if (reason === 'the count is lower') return before.length > count;
  if (reason === spreadWords) {
    const had = atSite([...live, ...spreadFrom(truth)], node);
    const gains = (other: SimNode): boolean => before.length > count || !before.includes(other);
    return service.spreads && live.some((other) => gains(other) && atSite(live, other) < had);
  }
  // Only those that have the right to the node: an instance never makes room for a new one.
  const holders = truth.ever(node).filter((other) => {
    const isEarlier = world.services.indexOf(other) < world.services.indexOf(service);
    return other.count === undefined || (isEarlier && other.running.includes(node.name));
  });
  return isConflict(truth, node, reason, holders);
}

function spreadFrom({ before, answer }: GroundTruth): SimNode[] {
  return before.filter(({ name }) =>
    answer.changes.some((one) => one.node === name && one.reason === spreadWords),
  );
}

/**
 * Compares the node with those that were certainly free when it was chosen. If other services change too, their
 * order is unknown, so the node gets the benefit of the doubt.
 */
function isWhyItStarts(truth: GroundTruth, node: SimNode, reason: string): boolean {
  const { service, answer, before, live, always, ever } = truth;
  const starts = answer.changes.filter(({ action }) => action === 'start').map((change) => change.node);
  const earlier = live.filter(({ name }) => !starts.slice(starts.indexOf(node.name)).includes(name));
  const rivals = truth.free([node, ...earlier, ...before], ever).filter((rival) => truth.isSettled(rival));
  const bySite = (rival: SimNode): number =>
    service.spreads ? atSite(earlier, node) - atSite([...earlier, ...spreadFrom(truth)], rival) : 0;
  const byServices = (rival: SimNode): number => always(node).length - ever(rival).length;
  const byMemory = (rival: SimNode): number =>
    unreserved(rival, ever(rival)) - unreserved(node, always(node));
  const isAlone = [...truth.answers.values()].every((one) => one === answer || one.changes.length === 0);
  switch (reason) {
    case 'the last free node':
      return rivals.length === 0;
    case 'its location has the fewest instances':
      return service.spreads && rivals.every((rival) => bySite(rival) <= 0);
    case 'other free nodes have only just come online':
      return truth.isSettled(node) && truth.free([node], always).some((other) => !truth.isSettled(other));
    case 'it runs the fewest services':
      return rivals.every((rival) => byServices(rival) <= 0);
    case 'it has the most unreserved memory':
      return rivals.every((rival) => byMemory(rival) <= 0);
    case 'the first of equally good nodes':
      return rivals.every(
        (rival) => node.name < rival.name && (!isAlone || (byServices(rival) === 0 && byMemory(rival) === 0)),
      );
    default:
      return false;
  }
}
