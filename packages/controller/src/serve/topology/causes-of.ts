import { getOrAdd } from '@shoal/common';
import type { Causes } from '../../observe/causes/causes.js';
import { instanceHealth } from './diagnose.js';
import { type Analysis, mostFaults } from './topology-view.js';

/** An analysis for those who know services and nodes by name. */
export function causesOf({
  snapshot: { graph },
  instances,
  diagnosis: { findings },
  faults,
}: Analysis): Causes {
  const failing = new Map<string, string[]>();
  for (const [name, vertex] of graph.services) {
    const sick = findings
      .get(vertex)
      ?.own.flatMap((cause) => (cause.kind === 'instances' ? cause.instances : []));
    for (const { node, symptom } of sick ?? [])
      if (symptom !== 'unhealthy' && symptom !== 'slow') getOrAdd(failing, node, () => []).push(name);
  }
  return {
    faults: faults.slice(0, mostFaults),
    failing,
    instance(service, node) {
      const vertex = graph.services.get(service);
      const one = vertex && instances.get(vertex)?.get(node);
      return one && { health: instanceHealth(one, findings.get(vertex)), reason: one.reason };
    },
  };
}
