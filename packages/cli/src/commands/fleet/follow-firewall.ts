import type { RolloutView } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { printable } from '../../terminal/output/text.js';

type Client = Pick<ControllerClient, 'call'>;

/** Ports close when a rollout has ended. This waits for that, and never fails: the status shows a firewall that doesn't work. */
export async function awaitFirewall(
  client: Client,
  { services: [service] = [] }: Pick<RolloutView, 'services'>,
): Promise<void> {
  if (service !== undefined) await client.call('firewall.get', { service }).catch(() => undefined);
}

/** Lines about the connections that were refused during a failed rollout, and may have come from its services. */
export async function refusalsText(
  client: Client,
  { services = [], nodes, startedAt }: RolloutView,
): Promise<string> {
  const view = await client.call('firewall.get', { fresh: true }).catch(() => undefined);
  const failed = nodes.filter(({ failure }) => failure).map(({ node }) => node);
  const lines = (view?.services ?? []).flatMap(({ service, visitors }) =>
    visitors
      .filter(({ outcome, lastAt }) => outcome === 'refused' && lastAt >= startedAt)
      .filter(({ caller, node }) => (caller === '' ? failed.includes(node) : services.includes(caller)))
      .map(({ caller, node, port, remedy }) => {
        const who = caller === '' ? `a connection from ${node}` : caller;
        const advice = caller === '' ? `add to the needs of the service that connects: [${service}]` : remedy;
        return printable(`The firewall refused ${who} at ${port} of ${service}. To admit it: ${advice}`);
      }),
  );
  return [...new Set(lines)].slice(0, 5).join('\n');
}
