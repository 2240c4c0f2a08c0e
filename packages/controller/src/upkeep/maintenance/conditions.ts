import {
  aptUpgradeCommand,
  disruptionObstacle,
  type Instance,
  type NodeView,
  type Obstacle,
  quorumOf,
} from '@shoal/common';
import { isHealthy } from '../../fleet/nodes/report.js';
import { controllerOn } from './controller-hosts.js';
import { isChanging, type MaintenanceSnapshot, type Run, type RunNode, type SeenNode } from './run.js';

/** A sentence about the first of these services that is unhealthy; undefined if none is. */
export function unhealthyService({ services }: Pick<NodeView, 'services'>): string | undefined {
  const found = services.find((status) => !isHealthy({ services: [status] }));
  return found === undefined ? undefined : `its service ${found.service} is unhealthy`;
}

/** Why the node isn't in order; undefined if it is. Drains only reach load balancers through the gossip. */
function troubleOf(
  { drains }: Run,
  { view, presence }: SeenNode,
  { kind, refused = [] }: MaintenanceSnapshot,
): string | undefined {
  if (presence !== 'connected') return 'it is offline';
  if (drains && (view.member === 'dead' || view.member === 'left')) return "it isn't in the gossip";
  // A refused release stays unhealthy until its team fixes it.
  const services = view.services.filter(({ service }) => drains || !refused.includes(service));
  return kind.ignoresHealth ? undefined : unhealthyService({ services });
}

/** Why a changed node doesn't pass the gate now; undefined if it does. */
export function gateProblem(
  run: Run,
  node: RunNode,
  seen: SeenNode,
  snapshot: MaintenanceSnapshot,
): string | undefined {
  const offline =
    controllerOn(run, seen, snapshot)?.alive === false ? 'its controller is offline' : undefined;
  return (
    troubleOf(run, seen, snapshot) ?? offline ?? snapshot.kind.verify?.(seen.view, node.undo ?? run.params)
  );
}

/** The node's services that nobody has drained or stopped. */
export function servedBy({ services, drainAsked }: NodeView): string[] {
  if (drainAsked.includes('*')) return [];
  return services.flatMap(({ service, stopped }) => (stopped || drainAsked.includes(service) ? [] : service));
}

/** Why the disruption policy doesn't let the node's host be drained and rebooted now; undefined if it does. */
export function hostObstacle(
  run: Run,
  { view }: SeenNode,
  snapshot: MaintenanceSnapshot,
): Obstacle | undefined {
  if (!run.drains) return undefined;
  const changing = new Set(run.nodes.filter(isChanging).map(({ node }) => node));
  const definitions = snapshot.definitions(view.name);
  for (const { service } of view.services) {
    const definition = definitions.find(({ name }) => name === service);
    const names = definition?.peers ?? nodesOf(service, snapshot);
    const instanceOn = (node: string): Instance =>
      changing.has(node) ? { node, state: 'changing' } : instanceOf(service, node, snapshot.nodes.get(node));
    const obstacle = disruptionObstacle({
      service,
      own: instanceOn(view.name),
      others: names.filter((name) => name !== view.name).map(instanceOn),
      takesTurns: definition?.peers !== undefined,
      quorum: definition && quorumOf(definition),
      voters: definition?.voters,
      allowsDowntime: run.allowDowntime,
    });
    if (obstacle !== undefined) return obstacle;
  }
  return undefined;
}

const runs = ({ view }: SeenNode, name: string): boolean =>
  view.services.some(({ service }) => service === name);

function nodesOf(service: string, { nodes }: MaintenanceSnapshot): string[] {
  return [...nodes].flatMap(([name, seen]) => (runs(seen, service) ? name : []));
}

function hasOtherNode(service: string, seen: SeenNode, { nodes }: MaintenanceSnapshot): boolean {
  for (const other of nodes.values()) if (other !== seen && runs(other, service)) return true;
  return false;
}

/** A service on a node, as the disruption policy sees it. */
export function instanceOf(
  service: string,
  node: string,
  seen: Omit<SeenNode, 'tasks'> | undefined,
): Instance {
  const { view, presence } = seen ?? {};
  const status = view?.services.find((one) => one.service === service);
  const isReachable = presence === 'connected' && view?.member !== 'dead' && view?.member !== 'left';
  if (!view || !status || !isReachable || status.stopped || !isHealthy({ services: [status] }))
    return { node, state: 'down' };
  const isServing = servedBy(view).includes(service) && !view.draining.includes(service);
  return { node, state: isServing ? 'serving' : 'drained', isPrimary: status.primary === true };
}

/** Why the node doesn't take part in the run; undefined if it does, or if that can't be known yet. */
export function exclusion(
  run: Run,
  seen: SeenNode,
  snapshot: MaintenanceSnapshot,
): Pick<RunNode, 'status' | 'message'> | undefined {
  if (snapshot.kind.isCurrent?.(seen.view, run.params)) return { status: 'unchanged', message: 'up to date' };
  if (seen.presence === 'away') return undefined;
  const trouble = troubleOf(run, seen, snapshot);
  // The work that it waits for may be what makes it unhealthy or offline.
  if (trouble !== undefined && snapshot.waits?.(run, seen.view.name)) return undefined;
  const message = trouble ?? unsuitable(run, seen, snapshot);
  return message === undefined ? undefined : { status: 'skipped', message };
}

function unsuitable(run: Run, seen: SeenNode, snapshot: MaintenanceSnapshot): string | undefined {
  const { needsUpgrade } = seen.view;
  if (needsUpgrade && run.kind !== 'upgrade')
    return `the ${needsUpgrade} must be upgraded first: shoal upgrade`;
  if (seen.tasks === undefined)
    return `its agent is too old for this. On the host, run: ${aptUpgradeCommand}`;
  const skipped = snapshot.kind.skip?.(seen.view, run.params);
  if (skipped !== undefined) return skipped;
  if (!seen.tasks.kinds.includes(run.kind)) return "its agent wasn't installed from Shoal's packages";
  if (!run.drains || run.allowDowntime) return undefined;
  const only = servedBy(seen.view).find((service) => !hasOtherNode(service, seen, snapshot));
  return only && `it is the only node of ${only}; allow downtime to include it`;
}
