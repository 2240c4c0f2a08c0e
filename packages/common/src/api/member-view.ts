import type { Member } from '@shoal/gossip';
import type { MemberView } from '../model/template/member-view.js';
import { formatAddress } from '../wire/rpc/address.js';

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
