import {
  backendId,
  messageOf,
  probeHost,
  type ReceivedRequest,
  type RequestName,
  type ResponseBody,
} from '@shoal/common';
import type { Consumers } from '../../consumers/consumers.js';
import type { Converger } from '../../converge/converger.js';
import { checkAgentPort } from '../../converge/drain/silent-balancers.js';
import { findData } from '../../host/find-data.js';
import type { Membership } from '../../membership/membership.js';
import { idleConnections } from '../../observe/host/idle-connections.js';
import type { Telemetry } from '../../observe/telemetry.js';
import { noSupply, openSupply } from '../../trust/certificates/supply.js';
import type { CheckpointFiles } from '../../trust/enroll/checkpoint-files.js';
import type { NodeIdentity } from '../../trust/enroll/stored-identity.js';
import { openSealed } from '../../trust/secrets/open-sealed.js';
import type { NodeFirewall } from '../../upkeep/firewall/node-firewall.js';
import { verifyManifest } from './verify-offer.js';

/** A handler for each row of `agentRequests`. None may throw. `identity`: the one of the connection. */
export type RequestHandlers = {
  readonly [N in RequestName]: (
    request: ReceivedRequest<N>,
    identity: NodeIdentity,
  ) => ResponseBody<N> | Promise<ResponseBody<N>>;
};

interface HandlerDeps extends Pick<RequestHandlers, 'address'> {
  readonly checkpoint: Pick<CheckpointFiles, 'copy'>;
  readonly consumers: Pick<Consumers, 'keys'>;
  readonly converger: Converger;
  readonly firewall?: Pick<NodeFirewall, 'collect' | 'state'> | undefined;
  readonly membership: Membership;
  readonly telemetry: Telemetry;
}

/** How this node responds to the controller's requests. link.proto describes each. */
export function requestHandlers(deps: HandlerDeps): RequestHandlers {
  const { address, checkpoint, consumers, converger, firewall, membership, telemetry } = deps;
  return {
    stateCopy: async () => ({ copy: await checkpoint.copy() }),
    address,
    pool: async ({ service, hosts, balancers, servers }) => {
      const calls = await converger.calls.usage(service, balancers, servers);
      const { pools = {}, services } = converger.inForce();
      if (calls === undefined && !Object.hasOwn(pools, service)) return {};
      const used = calls?.backends ?? new Set(pools[service]?.map(backendId));
      const named = services.filter(({ name }) => balancers.includes(name));
      const idle = calls ? calls.idleConnections : await idleConnections(named, servers);
      return {
        exists: true,
        hosts: hosts.filter((host) => used.has(host)),
        ...(idle !== undefined && { idleConnections: idle }),
      };
    },
    openRequests: ({ service }) => converger.openRequests(service),
    reach: async ({ addresses }) => {
      const ports = await Promise.all(addresses.map(checkAgentPort));
      return { unreachable: addresses.filter((_, at) => ports[at] === 'unreachable') };
    },
    answers: (request) => telemetry.traffic.answers(request),
    visitors: async () => {
      await firewall?.collect();
      return { firewallJson: firewall ? JSON.stringify(firewall.state(true)) : '' };
    },
    consumerKeys: ({ text }) => orError(() => consumers.keys.receive(text).then(() => ({}))),
    consumerUse: ({ service }) => {
      const { consumerUse } = telemetry.traffic;
      return { json: JSON.stringify(service ? consumerUse.calls(service) : consumerUse.lastUses()) };
    },
    findPrograms: () =>
      orError(async () => ({ programsJson: JSON.stringify(await converger.findPrograms()) })),
    serviceReport: ({ service, report }) =>
      orError(async () => ({ rowsJson: JSON.stringify(await converger.serviceReport(service, report)) })),
    action: (request) => converger.runAction(request),
    drill: async (request) => ({ result: await converger.drill(request) }),
    serviceFiles: ({ service }) =>
      orError(async () => ({ filesJson: JSON.stringify(await converger.serviceFiles(service)) })),
    leftovers: ({ service, purge }) =>
      orError(async () => {
        const { leftovers } = converger;
        if (purge.length === 0) return { leftoversJson: JSON.stringify(await leftovers.list(service)) };
        await leftovers.purge(service, purge);
        return {};
      }),
    findData: ({ directories }) => orError(async () => ({ directory: (await findData(directories)) ?? '' })),
    check: ({ manifest, secrets, supply, fetchAhead }, identity) =>
      orError(async () => {
        const verified = verifyManifest(manifest, identity);
        const certificates = supply ? openSupply(supply, identity) : noSupply;
        const values = openSealed(secrets, identity);
        if (fetchAhead) await converger.fetchAhead(verified, values, certificates);
        return {
          differences: fetchAhead ? [] : [...(await converger.check(verified, values, certificates))],
        };
      }),
    probe: (request) => probeHost(request.address),
    repair: ({ service }) =>
      orError(async () => {
        const { repaired, failure } = await converger.repair(service);
        return { repaired: [...repaired], failure };
      }),
    members: () => ({ membersJson: JSON.stringify(membership.members()) }),
  };
}

/** Makes what is thrown the `error` of the response. */
function orError<Body>(handle: () => Promise<Body>): Promise<Body | { error: string }> {
  return handle().catch((thrown: unknown) => ({ error: messageOf(thrown) }));
}
