import type { PlanCreate } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';

/** The secrets and certificates that applying creates. */
export function PlannedCreations({ create: { secrets, certificates } }: { create: PlanCreate }): JSX.Element {
  return (
    <>
      <h3>Will be created</h3>
      <ul class="plan-nodes">
        {secrets.map((name) => (
          <li key={`secret ${name}`}>
            Secret <code>{name}</code> <span class="muted">with a random value</span>
          </li>
        ))}
        {certificates.map(({ name, hosts }) => (
          <li key={`certificate ${name}`}>
            Certificate <code>{name}</code>{' '}
            <span class="muted">from the cluster's CA{hosts.length > 0 && `, for ${listed(hosts, 5)}`}</span>
          </li>
        ))}
      </ul>
    </>
  );
}
