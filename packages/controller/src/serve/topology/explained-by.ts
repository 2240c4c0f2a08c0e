import type { Notice } from '@shoal/common';
import type { Fault } from '../../observe/causes/causes.js';
import type { Vertex } from './graph.js';
import type { Instances } from './instances.js';
import type { Snapshot } from './snapshot.js';

/** Finds the notices that only repeat a fault, or report its effects. `troubled`: where it begins, and what it affects. */
export function explainedBy(
  { notice, nodes: own }: Pick<Fault, 'notice' | 'nodes'>,
  troubled: ReadonlySet<Vertex>,
  { graph, nodes, releases }: Snapshot,
  instances: Instances,
): Fault['explains'] {
  const isLost = new Set(notice.subject.kind === 'node' ? own : []);
  const hasFailed = (revision: number | undefined) =>
    notice.code === 'rollout-failed' && notice.subject.name === String(revision);
  const isUnhealthyOn = (node: string) => (vertex: Vertex) =>
    instances.get(vertex)?.get(node)?.symptom === 'unhealthy';
  return ({ code, subject: { name } }: Pick<Notice, 'code' | 'subject'>) => {
    if (code === notice.code && name === notice.subject.name) return true;
    const service = graph.services.get(name);
    switch (code) {
      case 'errors-high':
      case 'latency-high':
        return service !== undefined && troubled.has(service);
      case 'client-errors-high':
        return notice.code === code && service !== undefined && troubled.has(service);
      case 'backend-down':
        return service?.edges.keys().some((backend) => troubled.has(backend)) ?? false;
      case 'node-unhealthy':
        return troubled.values().some(isUnhealthyOn(name));
      case 'node-down':
        return isLost.has(name);
      case 'node-failed':
        return hasFailed(nodes.get(name)?.failed?.revision);
      case 'revision-restored':
        return releases.some(
          ({ revision, restoredBy }) => String(restoredBy) === name && hasFailed(revision),
        );
      default:
        return false;
    }
  };
}
