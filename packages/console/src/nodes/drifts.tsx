import type { DriftView, NodeView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { count } from '../data/lib/format.js';
import { useRequest } from '../data/lib/use-request.js';
import { Difference } from '../ui/diff.js';
import { ErrorNotice } from '../ui/notice.js';
import { Section } from '../ui/page.js';
import { DriftBadge } from '../ui/status.js';
import { AsOf, Time } from '../ui/text.js';

/** A node's drift with the differences. Operators can repair it. */
export function Drifts({ node, mayRepair }: { node: NodeView; mayRepair: boolean }): JSX.Element | null {
  const { busy, error, run } = useRequest();
  const [repaired, setRepaired] = useState('');
  const repair = (service: string) => {
    setRepaired(service);
    return run(() => call('drift.repair', { node: node.name, service }));
  };
  if (node.drifts.length === 0 && error === undefined) return null;
  const services = [...new Set(node.drifts.map(({ service }) => service))];
  return (
    <Section title="Drift">
      <p class="hint">
        {count(node.drifts.length, 'step')} {node.drifts.length === 1 ? 'has' : 'have'} drifted
        {!node.connected && <AsOf at={node.lastSeenAt} />}. Lines with − are on the host, lines with + are
        expected.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      {services.map((service) => (
        <div key={service} class="drift-service">
          <div class="service-head">
            <strong>{service}</strong>
            {mayRepair && (
              <button
                type="button"
                class="button small"
                disabled={busy || !node.connected}
                onClick={() => void repair(service)}
              >
                {busy && repaired === service ? 'Repairing…' : `Repair ${service}`}
              </button>
            )}
          </div>
          <ul class="drifts">
            {node.drifts
              .filter((drift) => drift.service === service)
              .map((drift) => (
                <OneDrift key={drift.step} drift={drift} node={node.name} />
              ))}
          </ul>
        </div>
      ))}
    </Section>
  );
}

function OneDrift({ drift, node }: { drift: DriftView; node: string }): JSX.Element {
  const { service, step, since, difference, state, detail, retryAt } = drift;
  return (
    <li>
      <p>
        <code>{step}</code> <DriftBadge state={state} />{' '}
        <span class="hint">
          detected <Time at={since} />
          {retryAt !== null && (
            <>
              , next attempt <Time at={retryAt} />
            </>
          )}
        </span>
      </p>
      {detail !== '' && <p class="drift-detail">{detail}</p>}
      <Difference text={difference} label={`Differences in ${service}/${step} on ${node}`} />
    </li>
  );
}
