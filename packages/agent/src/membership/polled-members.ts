import { formatAddress, type MemberView, parseAddress } from '@shoal/common';
import type { EnrolledNodes } from './enrolled.js';
import { hasNoLease } from './kept-members.js';
import { isRejoining, isServing, type PoolInput } from './pool.js';

/** What is known about other nodes besides the gossip. */
export interface PollInput {
  readonly pool: readonly MemberView[];
  /** See `MemberPoller.answers`. */
  readonly answers: readonly MemberView[];
  readonly list: EnrolledNodes | undefined;
}

/**
 * The nodes to ask directly. While this node's lease is renewed, those are the ones in its pool that have none.
 * Otherwise any listed node may be running outside the gossip.
 */
export function nodesToPoll(input: PoolInput, { pool, answers, list }: PollInput): MemberView[] {
  const { self, pools } = input;
  const nodes =
    pools === 'live'
      ? [...pool.filter(hasNoLease), ...answers.filter((node) => hasNoLease(node) || isServing(node))]
      : [...listedNodes(list, self), ...pool, ...answers];
  return nodes.length === 0 ? [] : lastOfEach(outsideGossip(nodes, input));
}

/** Puts the answers in the place of what the gossip would report, so that the same rules decide about the pool. */
export function withAnswers(input: PoolInput, answers: readonly MemberView[]): PoolInput {
  if (answers.length === 0) return input;
  const { members, known, pools, frozen } = input;
  const outside = outsideGossip(answers, input);
  // A host that was off doubts its clock for an hour. Until then it may be the only one in the gossip.
  if (frozen !== undefined || (pools === 'kept' && isRejoining(input)))
    return { ...input, frozen: lastOfEach([...(frozen ?? known), ...outside]) };
  const reported = outside.map(
    (node): MemberView => (isServing(node) && hasNoLease(node) ? { ...node, state: 'left' } : node),
  );
  return { ...input, members: members && lastOfEach([...members, ...reported]) };
}

/** Of nodes with the same name, only the last one. */
export function lastOfEach(nodes: readonly MemberView[]): MemberView[] {
  return [...new Map(nodes.map((node) => [node.name, node])).values()];
}

function outsideGossip(nodes: readonly MemberView[], { self, members = [], pools }: PoolInput): MemberView[] {
  const living = pools === 'frozen' ? [] : members.filter(isServing);
  const names = new Set([self, ...living].map(({ name }) => name));
  return nodes.filter(({ name }) => !names.has(name));
}

/** The list has no ports, but nodes usually have the same one. */
function listedNodes(list: EnrolledNodes | undefined, self: MemberView): MemberView[] {
  const { port } = parseAddress(self.address, 0);
  return [...(list ?? [])].flatMap(([name, { site, host }]): MemberView[] =>
    host === ''
      ? []
      : [
          {
            name,
            address: formatAddress({ host, port }),
            state: 'dead',
            tags: { site },
            incarnation: 0,
            since: 0,
          },
        ],
  );
}
