import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { isRolloutEnded, ShoalError } from '@shoal/common';
import type { ScenarioContext } from './scenario.js';

/** Releases a version that passes its configuration check and its health check, but answers clients with 500. */
export async function badRelease(context: ScenarioContext): Promise<void> {
  const broken = createServer((_, response) => response.writeHead(500).end("The demo's bad release\n"));
  await once(broken.listen(0, context.cluster.layout.host), 'listening');
  try {
    const { address, port } = broken.address() as AddressInfo;
    await release(context, `${address}:${port}`);
  } finally {
    broken.close().closeAllConnections();
  }
}

async function release(context: ScenarioContext, upstream: string): Promise<void> {
  const { cluster, balancer, say, report, waitFor, pause, afterwards } = context;
  const { client, layout } = cluster;
  const { spec: good, content, basedOn } = await client.call('spec.edit', { edits: [] });
  const service = String(content.services[balancer.service]?.params?.['service']);
  if (!/^(nginx|gateway)(@|$)/.test(content.services[service]?.blueprint ?? ''))
    throw new ShoalError(
      'demo-not-ready',
      `The demo only has a bad release of nginx and gateway; ${service} runs neither`,
    );
  const { spec } = await client.call('spec.edit', {
    basedOn,
    edits: [
      { op: 'set', path: ['services', service, 'params', 'upstreams'], value: [upstream] },
      // The user may have turned the checks off.
      { op: 'remove', path: ['rollout'] },
    ],
  });
  const { revision } = await client.call('spec.apply', { spec, basedOn, reason: 'demo: a bad release' });
  afterwards(async () => {
    if ((await client.call('status.get', {})).revision.latest !== revision) return;
    say('Applying the good spec again, which clears the warning');
    await client.call('spec.apply', { spec: good, basedOn: revision, reason: 'demo: after the bad release' });
  });
  say(`Releasing revision ${revision} of ${service}. It passes its health check, but answers with 500`);
  await waitFor('the rollout to end', async () => {
    const { status, undone, nodes } = await client.call('rollout.get', { revision });
    for (const { node, status, failure } of nodes) {
      if (failure !== null) report(node, `${failure.undone ? 'rolled back' : 'failed'}: ${failure.message}`);
      else if (status !== 'pending') report(node, status === 'offered' ? 'applying it' : status);
    }
    if (isRolloutEnded(status)) report(`Revision ${revision}`, undone ? `${status}, and undone` : status);
    return isRolloutEnded(status);
  });
  await pause(`See http://${layout.httpAddress}/rollouts/${revision}`);
}
