import { setMaxListeners } from 'node:events';
import { type AddHostResult, inParallel } from '@shoal/common';
import { addHost } from './add-host.js';
import { Downloads } from './downloads.js';
import { HostJob } from './host-job.js';
import { NodeWatch } from './node-watch.js';
import type { InstallOptions } from './options.js';

/** Hosts in progress at the same time, unless the options set it. */
export const defaultParallel = 10;

/**
 * Installs the agent on checked hosts, lets them join, and waits for their services. A host's failure is its
 * result and doesn't affect the others. The results have the order of the targets.
 * @param began `performance.now()` at the start of the addition
 */
export async function installHosts(
  options: InstallOptions,
  began: number = performance.now(),
): Promise<AddHostResult[]> {
  const { targets, checks, cluster, onEvent, parallel = defaultParallel } = options;
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, options.signal ?? ended.signal]);
  setMaxListeners(0, signal);
  const shared = { cluster, downloads: new Downloads(cluster, signal), nodes: new NodeWatch(cluster) };
  const following = shared.nodes.follow(signal);
  try {
    return await inParallel(targets, parallel, async (target) => {
      const job = new HostJob(target, { ...options, signal });
      const check = checks.find(({ name }) => name === target.name);
      const ending = await addHost(job, check, shared);
      const elapsedMs = Math.round(performance.now() - began);
      const result = { host: target.name, step: job.step, ...ending, elapsedMs };
      onEvent({ type: 'result', ...result });
      return result;
    });
  } finally {
    ended.abort();
    await following;
  }
}
