import type { Member } from '@shoal/gossip';
import { formatAddress } from '../rpc/address.js';
import type { MemberView } from '../template/member-view.js';

/** A member as operations and templates see it. */
export function memberView({
  name,
  address: host,
  port,
  state,
  tags,
  incarnation,
  since,
}: Member): MemberView {
  return { name, address: formatAddress({ host, port }), state, tags, incarnation, since };
}
