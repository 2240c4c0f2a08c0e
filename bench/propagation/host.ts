// What the nodes of the propagation benchmark report about hosts that don't exist.

import { randomUUID } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import type { Manifest, NodeReport } from '@shoal/common';
import type { ControllerLink } from '../../packages/agent/src/cluster/link/link.js';

const agent = fileURLToPath(new URL('../../../packages/agent/dist', import.meta.url));
const { statBatch } = (await import(
  `${agent}/cluster/link/batches.js`
)) as typeof import('../../packages/agent/src/cluster/link/batches.js');
const { HostSampler } = (await import(
  `${agent}/observe/host/host-sampler.js`
)) as typeof import('../../packages/agent/src/observe/host/host-sampler.js');

const { SampleInterval } = (await import(
  `${agent}/observe/sample-pace.js`
)) as typeof import('../../packages/agent/src/observe/sample-pace.js');

/** The agent's default for `stats.interval`. */
export const sampleEveryMs = 10_000;
const startedAtMs = Date.now();

/** All services of the manifest run and are healthy. */
export function statusesOf({ services }: Manifest): NonNullable<NodeReport['services']> {
  return services.map(({ name }) => ({ service: name, process: 'running', health: 'healthy', startedAtMs }));
}

/** A host with a correct clock and enough space. */
export function hostState(): NonNullable<NodeReport['host']> {
  return { clockMs: Date.now(), dataDir: '/var/lib/shoal/agent', totalBytes: 1e11, freeBytes: 5e10 };
}

/** A link, and the shortest interval of samples that its controller has asked for. */
export interface SamplingLink {
  readonly link: ControllerLink;
  minIntervalMs(): number;
}

/** Each link sends this machine's metrics as often as an agent does, until the process ends. `confirmed`: one was stored. */
export async function sendSamples(links: readonly SamplingLink[], confirmed: () => void): Promise<void> {
  const sampler = new HostSampler();
  // Rates need an earlier sample.
  await sampler.sample();
  const values = await sampler.sample();
  for (const [index, { link, minIntervalMs }] of links.entries()) {
    const send = senderOf(link, confirmed);
    const interval = new SampleInterval(sampleEveryMs);
    const sample = (): void => {
      interval.minMs = minIntervalMs();
      send({ ...values, ...interval.advance() });
      setTimeout(sample, interval.ms);
    };
    setTimeout(sample, (index * sampleEveryMs) / links.length);
  }
}

function senderOf(
  link: ControllerLink,
  confirmed: () => void,
): (values: Readonly<Record<string, number>>) => void {
  const spoolId = randomUUID();
  let sequence = 0;
  let stream: ReturnType<NonNullable<ControllerLink['client']>['shipStats']> | undefined;
  const drop = (): void => {
    stream = undefined;
  };
  return (values) => {
    stream ??= link.client?.shipStats().on('error', drop).on('end', drop).on('data', confirmed);
    sequence += 1;
    const batch = statBatch(spoolId, [{ sequence, payload: { t: Date.now(), m: values } }]);
    stream?.write({ ...batch, firstNew: sequence });
  };
}
