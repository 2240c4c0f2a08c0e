import { isIP } from 'node:net';
import { isWildcard, parseAddress, routedAddress } from '@shoal/common';

/** How many members' routes are looked up. */
const sampled = 8;

/**
 * This host's addresses in the networks that lead to these members (host:port), without loopback. Empty if the
 * gossip's settings leave no choice.
 */
export async function hostsFacing(
  members: readonly string[],
  { listen, advertise }: { readonly listen: string; readonly advertise: string | undefined },
): Promise<string[]> {
  const bound = parseAddress(listen, 0).host;
  if (advertise !== undefined || !isWildcard(bound)) return [];
  const routes = members.slice(0, sampled).map((member) => routedAddress(member).catch(() => undefined));
  return (await Promise.all(routes))
    .filter((host) => host !== undefined)
    .filter((host) => !/^(127\.|::1$)/.test(host) && (bound === '::' || isIP(host) === 4));
}
