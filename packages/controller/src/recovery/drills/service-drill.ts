import { setTimeout as sleep } from 'node:timers/promises';
import {
  type DatabaseCopies__Output,
  type DrilledApplicationView,
  type DrillResultView,
  drillAction,
  isApplication,
  kindOf,
  messageOf,
  type RestoreResultView,
  serviceGraph,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { DataCopies } from '../../fleet/tasks/data-copies.js';
import { notRestored } from '../../fleet/tasks/restore-result.js';
import type { Watcher } from '../../observe/watch/watcher.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';

export interface ServiceDrillDeps {
  readonly dataCopies: DataCopies;
  readonly nodes: Pick<Nodes, 'views' | 'ask'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly watcher: Pick<Watcher, 'rehearsals'>;
}

type Result = Omit<DrillResultView, 'at'>;

const severities = ['failed', 'no-room', 'not-tried', 'restored'];

/** Restores a service's newest backup, and starts the applications that use it. Only rejects when `signal` aborts. */
export async function drillService(
  service: string,
  deps: ServiceDrillDeps,
  signal: AbortSignal,
): Promise<Result> {
  const { dataCopies, rollouts } = deps;
  const content = rollouts.versions.goodContent;
  const blueprint = content?.blueprints.get(content.spec.services[service]?.blueprint ?? '');
  if (content === undefined || blueprint === undefined)
    return { ...notRestored('not-tried', 'The service has been removed'), applications: [] };
  if (dataCopies.databasesAmong([service]).length > 0) return drillDatabase(service, content, deps, signal);
  if (!isApplication(kindOf(blueprint)))
    return {
      ...(await dataCopies.run(service, drillAction, dataCopies.nodeFor(service, drillAction))),
      applications: [],
    };
  const files = await drillEachNode(service, deps);
  // One with a database runs in the drill of that.
  const starts = files.outcome === 'restored' && dataCopies.databasesOf(service).length === 0;
  return withApplications(files, starts ? [await drillApplication(service, null, content, deps)] : []);
}

/** Each node has files of its own, so the worst result counts. */
async function drillEachNode(
  service: string,
  { dataCopies, nodes }: ServiceDrillDeps,
): Promise<RestoreResultView> {
  const running = nodes.views().filter(({ services }) => services.some((one) => one.service === service));
  const results: RestoreResultView[] = [];
  for (const { name } of running) {
    const result = await dataCopies.run(service, drillAction, name);
    results.push(running.length > 1 ? { ...result, text: `On ${name}: ${result.text}` } : result);
  }
  const order = (a: RestoreResultView, b: RestoreResultView) =>
    severities.indexOf(a.outcome) - severities.indexOf(b.outcome) || (b.seconds ?? 0) - (a.seconds ?? 0);
  return results.sort(order)[0] ?? notRestored('not-tried', `No node runs ${service}`);
}

async function drillDatabase(
  service: string,
  content: RevisionContent,
  deps: ServiceDrillDeps,
  signal: AbortSignal,
): Promise<Result> {
  const { dataCopies } = deps;
  const users = [
    ...new Set(
      serviceGraph(content)
        .to(service, 'address', 'needs')
        .map(({ from }) => from),
    ),
  ].filter((name) => {
    const blueprint = content.blueprints.get(content.spec.services[name]?.blueprint ?? '');
    return blueprint !== undefined && isApplication(kindOf(blueprint));
  });
  const others = new Set(
    users.flatMap((user) => dataCopies.databasesOf(user)).filter((name) => name !== service),
  );
  let lease = dataCopies.lease([service, ...others]);
  // A migration is being tried.
  for (; lease === undefined; lease = dataCopies.lease([service, ...others]))
    await sleep(1000, null, { signal });
  try {
    const result = await lease.start(service, 'backup');
    if (result.outcome !== 'restored') return { ...result, applications: [] };
    const services = [service];
    for (const other of others)
      if ((await lease.start(other, 'backup')).outcome === 'restored') services.push(other);
    const applications: DrilledApplicationView[] = [];
    for (const user of users)
      applications.push(await drillApplication(user, { token: lease.token, services }, content, deps));
    return withApplications(result, applications);
  } finally {
    await lease.release();
  }
}

async function drillApplication(
  service: string,
  copies: DatabaseCopies__Output | null,
  content: RevisionContent,
  { dataCopies, nodes, rollouts, watcher }: ServiceDrillDeps,
): Promise<DrilledApplicationView> {
  const node = dataCopies.nodeFor(service, drillAction);
  if (node === undefined) return { service, outcome: 'not-tried', text: 'no connected node runs it' };
  try {
    const [rehearsal = null] = await watcher.rehearsals(rollouts.versions.goodOf(service), content, [
      service,
    ]);
    const { result } = await nodes.ask(node).request('drill', { service, copies, rehearsal });
    const outcome = (['passed', 'failed'] as const).find((one) => one === result?.outcome) ?? 'not-tried';
    return { service, outcome, text: result?.text ?? '' };
  } catch (thrown) {
    return { service, outcome: 'not-tried', text: messageOf(thrown) };
  }
}

function withApplications(
  result: RestoreResultView,
  applications: readonly DrilledApplicationView[],
): Result {
  const failed = applications.find(({ outcome }) => outcome === 'failed');
  if (failed === undefined) return { ...result, applications };
  const text = `${failed.service} doesn't work on the restored data: ${failed.text}`;
  return { ...result, outcome: 'failed', text, applications };
}
