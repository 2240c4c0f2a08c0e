import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { paramLayers } from '../manifest/resolve-params.js';
import { votersOf } from '../manifest/voters.js';
import type { ServiceSpec } from '../spec/spec.js';

type Report = (path: DocumentPath, message: string, part?: 'key') => void;

/** Whether the service can have a count, or the settings that only apply to one. */
export function checkCount(
  { count, placement = {} }: ServiceSpec,
  { name, peers }: Blueprint,
  path: DocumentPath,
  hasController: boolean,
  report: Report,
): void {
  if (count === undefined) {
    for (const key of ['spread', 'moveAfter'].filter((one) => Object.hasOwn(placement, one)))
      report([...path, 'placement', key], `"${key}" only applies to a service with a count`, 'key');
  } else if (peers !== undefined) {
    const why = 'its nodes share state, which would stay behind in a move';
    report([...path, 'count'], `blueprint "${name}" needs a list of nodes instead of a count: ${why}`, 'key');
  } else if (!hasController && count !== 1) {
    report([...path, 'count'], `a standalone host runs exactly one instance, found ${count}`);
  }
}

/** With `all` or a site, a host that joins the cluster would become a peer without anyone's decision. */
export function checkPeers(
  { nodes }: ServiceSpec,
  { name, peers }: Blueprint,
  path: DocumentPath,
  report: Report,
): void {
  if (peers === undefined) return;
  if (!Array.isArray(nodes)) {
    report(path, `blueprint "${name}" needs a list of node names, because its nodes share state`);
    return;
  }
  const { counts } = peers;
  if (counts === undefined || counts.includes(nodes.length)) return;
  const allowed = counts.join(', ').replace(/, (\d+)$/, ' or $1');
  report(path, `blueprint "${name}" needs ${allowed} nodes, found ${nodes.length}`);
}

/** With half of the votes, voters could keep a quorum while a single copy of the data is left. */
export function checkVoters(
  service: ServiceSpec,
  blueprint: Blueprint,
  path: DocumentPath,
  report: Report,
): void {
  const [key, { nodes }] = [blueprint.peers?.voters, service];
  if (key === undefined || !Array.isArray(nodes)) return;
  for (const layer of paramLayers(service).slice(1))
    if (Object.hasOwn(layer.params, key))
      report(
        [...path, ...layer.path, key],
        `"${key}" must be the same on all nodes; set it in params`,
        'key',
      );
  const [voters, place] = [votersOf(service, blueprint), [...path, 'params', key]];
  for (const [index, name] of voters.entries())
    if (!nodes.includes(name))
      report([...place, index], `voter "${name}" isn't one of the service's nodes; add it to "nodes" too`);
  if (voters.length > 0 && 2 * voters.length >= nodes.length)
    report(place, `fewer than half of the nodes can be voters, found ${voters.length} of ${nodes.length}`);
}
