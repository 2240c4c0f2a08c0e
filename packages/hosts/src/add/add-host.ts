import { type AddHostResult, type HostCheckView, ShoalError } from '@shoal/common';
import type { Downloads } from './downloads.js';
import type { HostJob } from './host-job.js';
import { installPackages } from './install-packages.js';
import { Join } from './join.js';
import type { NodeWatch } from './node-watch.js';
import type { AddCluster } from './options.js';
import { retryServices, waitForServices } from './serve.js';

/** What the hosts of an addition share. */
export interface AddHostDeps {
  readonly cluster: AddCluster;
  readonly downloads: Downloads;
  readonly nodes: NodeWatch;
}

type Ending = Omit<AddHostResult, 'host' | 'step' | 'elapsedMs'>;

/** So that a host that crashes at the same point each time fails in the end. */
const mostReconnects = 5;

/** Takes one host from its check until it serves. Never rejects. */
export async function addHost(
  job: HostJob,
  check: HostCheckView | undefined,
  deps: AddHostDeps,
): Promise<Ending> {
  try {
    job.signal.throwIfAborted();
    if (job.hasJoined) job.report('join', 'skipped', 'the node has joined');
    const isChanged = job.hasJoined || (await setUp(job, passed(job, check), deps));
    const isRetried = await retryServices(job, deps.cluster, deps.nodes);
    const message = await waitForServices(job, deps.cluster, deps.nodes);
    return { outcome: isChanged || isRetried ? 'added' : 'unchanged', message };
  } catch (thrown) {
    if (job.signal.aborted) return { outcome: 'interrupted', message: 'add it again to continue' };
    const { message, reason, hint } = ShoalError.from(thrown);
    job.report(job.step, 'failed', message);
    return { outcome: 'failed', message, reason, ...(hint ? { hint } : {}) };
  }
}

function passed(job: HostJob, check: HostCheckView | undefined): HostCheckView {
  if (check === undefined) throw new ShoalError('host-check-failed', "The host wasn't checked");
  const problems = check.findings.filter(({ status }) => status === 'problem');
  if (problems.some(({ topic }) => topic === 'ssh')) job.step = 'connect';
  if (!check.ready) {
    throw new ShoalError('host-check-failed', problems.map(({ text }) => text).join('. '), {
      hint: problems.flatMap(({ remedy }) => remedy ?? []).join('\n'),
    });
  }
  job.report('check', 'done', check.system?.name);
  return check;
}

/** The steps that need SSH. Each measures the host first, so they all start over after a lost connection. */
async function setUp(
  job: HostJob,
  check: HostCheckView,
  { cluster, downloads, nodes }: AddHostDeps,
): Promise<boolean> {
  const join = new Join(job, check, cluster, nodes);
  try {
    for (let reconnects = 0; ; reconnects += 1) {
      try {
        const hasInstalled = await installPackages(job, check, cluster, downloads);
        return (await join.run()) || hasInstalled;
      } catch (thrown) {
        const isLost =
          ShoalError.is(thrown) && ['ssh-connection-lost', 'ssh-unreachable'].includes(thrown.reason);
        if (!isLost || job.signal.aborted || reconnects === mostReconnects) throw thrown;
        await job.reconnect();
      }
    }
  } finally {
    await join.revokeTokens();
    await job.close();
  }
}
