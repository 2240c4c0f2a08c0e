import { type DataRow, drillFindings, drillSummary } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { useRequest } from '../../data/lib/use-request.js';
import { refreshStatus } from '../../data/state/cluster.js';
import { ErrorNotice } from '../../ui/notice.js';

/** When a backup was last restored, and what the last drill found. */
export function DrillCell({ row: { lastAt, drill } }: { row: DataRow }): JSX.Element {
  if (lastAt === null && drill === undefined) return <>–</>;
  const findings = drill?.last ? drillFindings(drill.last) : [];
  return (
    <>
      {drillSummary(drill, Date.now())}
      {findings.length > 0 && <p class="hint">{findings.join('; ')}</p>}
    </>
  );
}

/** Starts a drill of a row's backup. */
export function DrillButton({ row: { service, lastAt, drill } }: { row: DataRow }): JSX.Element | null {
  const { busy, error, run } = useRequest();
  if (lastAt === null) return null;
  const input = { services: service === null ? [] : [service], controller: service === null };
  return (
    <>
      <button
        type="button"
        class="button small"
        aria-label={`Run a drill of ${service ?? 'the controller'}`}
        disabled={busy || (drill !== undefined && drill.state !== 'idle')}
        onClick={() => void run(() => call('backup.drill', input).then(refreshStatus))}
      >
        Run a drill
      </button>
      {error !== undefined && <ErrorNotice error={error} />}
    </>
  );
}
