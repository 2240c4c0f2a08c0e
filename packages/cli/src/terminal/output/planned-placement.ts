import { listed, type PlanPlacement, placementRows } from '@shoal/common';
import { type Palette, printable } from './text.js';

/** Where the services with a count would run, and why instances would start or stop. */
export function placementText(placement: readonly PlanPlacement[], paint: Palette): string {
  const blocks = placement.map((placed) => {
    const { service, count, nodes } = placed;
    const rows = placementRows(placed).map(({ action, nodes: names, reason }) => {
      const what = action === 'start' ? paint.good(`+ ${names}`) : paint.bad(`- ${names}`);
      return `    ${what}: ${printable(reason)}\n`;
    });
    const where = nodes.length === 0 ? '' : ` on ${listed(nodes, 10)}`;
    return `  ${service}: ${nodes.length} of ${count}${where}\n${rows.join('')}`;
  });
  return blocks.length === 0 ? '' : `Instances:\n${blocks.join('')}`;
}
