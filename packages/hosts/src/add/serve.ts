import { type NodeView, ShoalError } from '@shoal/common';
import { type HostJob, Retry } from './host-job.js';
import type { NodeWatch } from './node-watch.js';
import type { AddCluster } from './options.js';

/** Health is unknown briefly after the agent's start, and forever without a health check. */
const triesForHealth = 5;

/** Lets a node try again whose services failed when it was added before. Resolves with whether it does. */
export async function retryServices(job: HostJob, cluster: AddCluster, nodes: NodeWatch): Promise<boolean> {
  if (!(await nodes.find(job))?.failed) return false;
  const { retried } = await job.ask(() => cluster.call('node.retry', { name: job.target.name }));
  return retried;
}

/** The step `serve`: waits until the controller sees the node up to date and healthy. Returns what it serves. */
export async function waitForServices(job: HostJob, cluster: AddCluster, nodes: NodeWatch): Promise<string> {
  job.report('serve', 'running');
  const { revision } = await job.ask(() => cluster.call('status.get', {}));
  const hint = `The host has joined. Show its state: shoal node show ${job.target.name}`;
  let tries = 0;
  const text = await nodes.until(job, 'its services', hint, async (node) => {
    if (node === undefined) throw new ShoalError('node-unknown', 'The node was removed meanwhile');
    const obstacle = obstacleOf(node, revision.running > 0);
    if (obstacle !== undefined) return obstacle;
    tries += 1;
    if (tries < triesForHealth && node.services.some(({ health }) => health === 'unknown'))
      return new Retry();
    const names = node.services.map(({ service }) => service);
    return names.length === 0 ? 'no services are planned for it' : `serves ${names.join(', ')}`;
  });
  job.report('serve', 'done', text);
  return text;
}

function obstacleOf(node: NodeView, hasSpec: boolean): Retry | undefined {
  if (!node.connected) return new Retry('the node is offline');
  if (node.retry !== undefined) return new Retry(node.retry.message);
  if (node.status === 'converging' || node.status === 'new') return new Retry();
  if (node.failed !== null && node.failed.hash === node.desired?.hash) {
    const { service, step, message } = node.failed.failure;
    const where = service === '' ? `Step ${step}` : `Step ${step} of service ${service}`;
    throw new ShoalError('host-service-failed', `${where} failed: ${message}`, {
      hint: 'The host has joined. Fix the cause, then add it again. If a later rollout failed on it: shoal rollout retry',
    });
  }
  const sick = node.services.find(({ health, process }) => health === 'unhealthy' || process === 'failed');
  if (sick !== undefined) return new Retry(`${sick.service} is unhealthy: ${sick.detail}`);
  if (node.status === 'unreachable') return new Retry("other members can't reach its gossip port");
  const isCurrent =
    (node.status === 'ok' || node.status === 'drifted') && (!hasSpec || node.desired !== null);
  return isCurrent ? undefined : new Retry();
}
