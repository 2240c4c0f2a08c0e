import { isChanging, type MaintenanceSnapshot, type Run, type SeenNode } from './run.js';

/** The controller on a node's host, if the run may reboot it and must keep the cluster available. */
export function controllerOn(
  { drains, allowDowntime }: Run,
  seen: SeenNode | undefined,
  { controllers = [] }: MaintenanceSnapshot,
): NonNullable<MaintenanceSnapshot['controllers']>[number] | undefined {
  return drains && !allowDowntime
    ? controllers.find(({ host }) => host === seen?.view.facts['hostname'])
    : undefined;
}

/** Why a controller's host can't be changed now. Such hosts often run etcd too, so two of them could be its quorum. */
export function controllerObstacle(
  run: Run,
  seen: SeenNode,
  snapshot: MaintenanceSnapshot,
): { readonly message: string; readonly passes: boolean } | undefined {
  if (controllerOn(run, seen, snapshot) === undefined) return undefined;
  const other = run.nodes.find(
    (node) => isChanging(node) && controllerOn(run, snapshot.nodes.get(node.node), snapshot) !== undefined,
  );
  if (other !== undefined) return { message: `waiting for the controller on ${other.node}`, passes: true };
  const offline = snapshot.controllers?.find(({ alive }) => !alive);
  return (
    offline && {
      message: `it is a controller's host, and controller ${offline.name} is offline; allow downtime to include it`,
      passes: false,
    }
  );
}
