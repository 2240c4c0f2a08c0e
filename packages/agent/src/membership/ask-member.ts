import { randomBytes } from 'node:crypto';
import {
  type ClaimMessage,
  exchangeClaims,
  type MemberView,
  openBytes,
  parseAddress,
  sealText,
} from '@shoal/common';
import { connectionProblem } from '../host/connection-problem.js';

/** `silent`: nothing listens, or it hangs. `unknown`: its agent doesn't understand the question, or has no gossip key in common with this one. */
export type MemberAnswer = MemberView['tags'] | 'silent' | 'unknown';

const connectMs = 1000;
/** An agent that doesn't understand the question closes the connection sooner. */
const hangMs = 2500;

/** The name keeps one node from answering for another, and the nonce an old answer from being replayed. */
const contextOf = (name: string, nonce: string): string[] => ['shoal member tags', name, nonce];

/** Asks a node for its tags on its gossip port, which works outside the gossip too. Never rejects. */
export async function askMember(
  { name, address }: Pick<MemberView, 'name' | 'address'>,
  own: { readonly clusterId: string; readonly keys: readonly Uint8Array[]; readonly listen: string },
): Promise<MemberAnswer> {
  const nonce = randomBytes(16).toString('base64');
  const began = performance.now();
  const answer = await exchangeClaims(address, { clusterId: own.clusterId, member: nonce }, own.listen);
  if (answer === undefined && performance.now() - began >= hangMs) return 'silent';
  if (answer === undefined)
    return (await connectionProblem(parseAddress(address, 0), connectMs)) === undefined
      ? 'unknown'
      : 'silent';
  const sealed = Buffer.from(answer.member ?? '', 'base64');
  const opened = usable(own.keys).flatMap((key) => openBytes(sealed, key, contextOf(name, nonce)) ?? []);
  return opened[0] === undefined ? 'unknown' : JSON.parse(opened[0].toString());
}

/** The answer to `askMember`. */
export function memberAnswer(
  { clusterId, member: nonce = '' }: ClaimMessage,
  { name, tags }: MemberView,
  keys: readonly Uint8Array[],
): ClaimMessage {
  const [key] = usable(keys);
  return {
    clusterId,
    member: sealText(JSON.stringify(tags), key, contextOf(name, nonce)).toString('base64'),
  };
}

/** Gossip without keys is open to all, and so are these answers. */
function usable([primary = new Uint8Array(32), ...others]: readonly Uint8Array[]): [
  Uint8Array,
  ...Uint8Array[],
] {
  return [primary, ...others];
}
