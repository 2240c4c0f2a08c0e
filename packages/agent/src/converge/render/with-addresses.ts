import { isIPv6 } from 'node:net';
import { enclosingJoin, type ManifestService, type PoolMemory, proxyPort, ShoalError } from '@shoal/common';
import { withTexts } from '../../trust/secrets/with-values.js';
import type { TemplateFacts } from '../model/facts.js';
import type { ConvergeState } from '../model/state.js';
import { linkOf } from '../proxy/call-links.js';
import { localProxies } from '../proxy/local-proxy.js';
import { templateMember } from '../template/context.js';
import { chooseMember } from './choose-member.js';

/** No service has such a name. */
const poolName = (service: string): string => `address:${service}`;

/** A copy of the service with the addresses of other services. `pools` remembers the chosen nodes. */
export function withAddresses(
  service: ManifestService,
  facts: TemplateFacts,
  pools: PoolMemory,
): ManifestService {
  const { addresses = [], calls = [], joins = [] } = service;
  if (addresses.length + calls.length === 0) return service;
  const members = facts.members.map(templateMember);
  const texts = addresses.map((address) => {
    const { path, port, service: name } = address;
    const what = `the address of "${name}"`;
    const [proxy] = localProxies({ ...service, addresses: [address] });
    if (proxy) return { path, text: port === undefined ? proxy.host : `${proxy.host}:${proxyPort}`, what };
    const member = chooseMember({
      address,
      members,
      self: facts.node.name,
      last: pools.last(poolName(name))?.[0],
    });
    if (member === undefined) {
      const cause = address.primary
        ? 'none of its online nodes is the primary'
        : 'none of its nodes is online';
      throw new ShoalError('rendered-address-unknown', `service "${name}" has no address: ${cause}`);
    }
    pools.took(poolName(name), [member]);
    const isInUrl = port !== undefined || enclosingJoin(joins, path)?.encoding === 'url';
    const host = isInUrl && isIPv6(member.host) ? `[${member.host}]` : member.host;
    return { path, text: port === undefined ? host : `${host}:${port}`, what };
  });
  const links = calls.map((call) => {
    const { host } = linkOf(service, call);
    const text = call.hostOnly ? host : `${host}:${proxyPort}`;
    return { path: call.path, text, what: `the address of "${call.service}"` };
  });
  return withTexts(service, [...texts, ...links]);
}

/** The name of the node that `withAddresses` chose for the address of a service. */
export function chosenNode(service: string, pools: ConvergeState['pools']): string | undefined {
  return pools[poolName(service)]?.[0]?.name;
}

/** The primaries that `withAddresses` chose for a service, as one text; undefined if it uses none. */
export function chosenPrimaries(
  { addresses = [] }: Pick<ManifestService, 'addresses'>,
  pools: Readonly<Record<string, readonly { readonly host: string }[]>>,
): string | undefined {
  const hosts = addresses.flatMap(
    ({ primary, service }) => (primary && pools[poolName(service)]?.[0]?.host) ?? [],
  );
  return hosts.length === 0 ? undefined : hosts.join();
}
