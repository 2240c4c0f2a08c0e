import { getOrAdd, listed, type NodeView, plainText } from '@shoal/common';
import type { MeasuredCondition } from '../alert-codes.js';

/** Services whose health checks carry a warning. It quotes the first node, and names the others. */
export function serviceWarnings(nodes: readonly NodeView[]): readonly MeasuredCondition[] {
  const found = new Map<string, { readonly warning: string; readonly nodes: string[] }>();
  for (const { name, services } of nodes.filter(({ connected }) => connected)) {
    for (const { service, warning } of services) {
      if (warning === undefined) continue;
      getOrAdd(found, service, () => ({ warning, nodes: [] })).nodes.push(name);
    }
  }
  return [...found].map(([service, { warning, nodes: warned }]) => {
    const [first, ...others] = warned;
    const more = others.length === 0 ? '' : `. It also has warnings on ${listed(others, 3)}`;
    return {
      code: 'service-warning',
      subject: { kind: 'service', name: service },
      text: `Service ${service} on ${first}: ${plainText(warning, 500)}${more}`,
      nodes: warned,
    };
  });
}
