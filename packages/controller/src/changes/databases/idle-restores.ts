import { canonicalJson, isMapping, kindOf, type NodeView, type Spec } from '@shoal/common';
import { asWritten, type RevisionContent } from '../../records/manifests/manifests.js';

/** What a plan says about a new `restore` of a service that already has data. */
export function idleRestoreWarnings(
  running: RevisionContent | undefined,
  wanted: RevisionContent,
  nodes: () => readonly Pick<NodeView, 'name' | 'connected' | 'services'>[],
): string[] {
  if (running === undefined) return [];
  const [before, after] = [asWritten(running).spec, asWritten(wanted).spec];
  const restoreOf = ({ services }: Spec, name: string): unknown =>
    services[name]?.params?.['restore'] ?? null;
  return Object.entries(after.services).flatMap(([name, service]) => {
    const blueprint = wanted.blueprints.get(service.blueprint);
    const restore = restoreOf(after, name);
    const isAsked = restore === 'newest' || (isMapping(restore) && 'service' in restore);
    if (!blueprint || !isAsked || canonicalJson(restore) === canonicalJson(restoreOf(before, name)))
      return [];
    const node = nodes().find(
      ({ connected, services }) =>
        connected && services.some((one) => one.service === name && one.health === 'healthy'),
    )?.name;
    if (node === undefined) return [];
    const advice =
      kindOf(blueprint) === 'sql-database' ? 'Restore into a new service' : 'Use its action restore';
    return `services.${name}.params.restore restores nothing, because ${name} already has data on ${node}. ${advice}.`;
  });
}
