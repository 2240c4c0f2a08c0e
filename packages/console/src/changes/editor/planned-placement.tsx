import type { PlanPlacement } from '@shoal/common';
import { listed, placementRows } from '@shoal/common/words';
import type { JSX } from 'preact';

/** Where the services with a count would run, and why instances would start or stop. */
export function PlannedPlacement({ placement }: { placement: readonly PlanPlacement[] }): JSX.Element {
  return (
    <>
      <h3>Instances</h3>
      <ul class="plan-nodes">
        {placement.map((placed) => (
          <li key={placed.service}>
            <strong>{placed.service}</strong>: {placed.nodes.length} of {placed.count}
            {placed.nodes.length > 0 && ` on ${listed(placed.nodes, 10)}`}
            <ul>
              {placementRows(placed).map(({ action, nodes, reason }) => (
                <li key={`${action} ${reason}`}>
                  {action}s on {nodes}
                  <span class="muted">: {reason}</span>
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ul>
    </>
  );
}
