import { isChanging, type Run, type SeenNode, type Sight } from './run.js';

/** The controller on a node's host, if the run may reboot it and must keep the cluster available. */
export function controllerOn(
  { drains, allowDowntime }: Run,
  seen: SeenNode | undefined,
  { controllers = [] }: Sight,
): NonNullable<Sight['controllers']>[number] | undefined {
  return drains && !allowDowntime
    ? controllers.find(({ host }) => host === seen?.view.facts['hostname'])
    : undefined;
}

/** Why a controller's host can't be changed now. Such hosts often run etcd too, so two of them could be its quorum. */
export function controllerObstacle(
  run: Run,
  seen: SeenNode,
  sight: Sight,
): { readonly message: string; readonly passes: boolean } | undefined {
  if (controllerOn(run, seen, sight) === undefined) return undefined;
  const other = run.nodes.find(
    (node) => isChanging(node) && controllerOn(run, sight.nodes.get(node.node), sight) !== undefined,
  );
  if (other !== undefined) return { message: `waiting for the controller on ${other.node}`, passes: true };
  const offline = sight.controllers?.find(({ alive }) => !alive);
  return (
    offline && {
      message: `it is a controller's host, and controller ${offline.name} is offline; allow downtime to include it`,
      passes: false,
    }
  );
}
