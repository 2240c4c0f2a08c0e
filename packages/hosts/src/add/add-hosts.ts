import type { AddHostResult, HostCheckView } from '@shoal/common';
import { checkHosts } from '../check/index.js';
import type { Connect, Remote } from '../ssh/index.js';
import { defaultParallel, installHosts } from './install-hosts.js';
import type { AddOptions } from './options.js';

/**
 * Checks all hosts, then installs those that passed, as `installHosts` does.
 * @throws ShoalError only if the check as a whole fails, for example without a controller
 */
export async function addHosts(options: AddOptions): Promise<AddHostResult[]> {
  const began = performance.now();
  const { joined = [], connect, onEvent, parallel = defaultParallel } = options;
  const targets = options.targets.filter(({ name }) => !joined.includes(name));
  // The hosts that are installed first keep the connection of their check.
  const first = new Set(targets.slice(0, parallel).map(({ name }) => name));
  const kept = new Map<string, Remote>();
  const connectAndKeep: Connect = async (target, signal) => {
    const event = { type: 'step', host: target.name, text: '' } as const;
    onEvent({ ...event, step: 'connect', state: 'running' });
    const remote = await connect(target, signal);
    onEvent({ ...event, step: 'connect', state: 'done' });
    onEvent({ ...event, step: 'check', state: 'running' });
    if (!first.delete(target.name)) return remote;
    kept.set(target.name, remote);
    return { target, run: (script, how) => remote.run(script, how), close: async () => {} };
  };
  const reuse: Connect = async (target, signal) => {
    const remote = kept.get(target.name);
    kept.delete(target.name);
    return remote ?? (await connect(target, signal));
  };
  try {
    const checks = targets.length === 0 ? [] : await check({ ...options, targets, connect: connectAndKeep });
    return await installHosts({ ...options, checks, connect: reuse }, began);
  } finally {
    await Promise.all([...kept.values()].map((remote) => remote.close()));
  }
}

async function check({ cluster, onEvent, ...options }: AddOptions): Promise<readonly HostCheckView[]> {
  try {
    const checks = await checkHosts({
      ...options,
      cluster: {
        requirements: (input) => cluster.call('host.requirements', input),
        probe: (input) => cluster.call('host.probe', input),
      },
    });
    options.signal?.throwIfAborted();
    onEvent({ type: 'checked', checks });
    return checks;
  } catch (thrown) {
    if (options.signal?.aborted) return [];
    throw thrown;
  }
}
