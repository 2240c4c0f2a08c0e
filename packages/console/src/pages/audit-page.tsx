import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { useRequest } from '../data/lib/use-request.js';
import type { PageProps } from '../data/state/session.js';
import { AuditEntries } from '../people/audit/audit-entries.js';
import { AuditFilters, useAuditFilter } from '../people/audit/audit-filters.js';
import { ChainState } from '../people/audit/chain-state.js';
import { downloadAudit } from '../people/audit/download-audit.js';
import { ErrorNotice } from '../ui/notice.js';
import { Page } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';

/** Who did what, and whether the log is intact. */
export function AuditPage(_: PageProps): JSX.Element {
  const filter = useAuditFilter();
  const status = useQuery((signal) => call('audit.status', {}, signal), []);
  // The hourly check hasn't seen the entries since then, so the page makes its own.
  const verifying = useQuery((signal) => call('audit.verify', {}, signal).then(status.reload), []);
  const downloading = useRequest();
  const download = () => downloading.run(() => downloadAudit(filter));
  const error = verifying.error ?? downloading.error;
  const actions = status.data && (
    <>
      <button type="button" class="button" disabled={verifying.loading} onClick={verifying.reload}>
        {verifying.loading ? 'Verifying…' : 'Verify now'}
      </button>
      <button type="button" class="button" disabled={downloading.busy} onClick={() => void download()}>
        {downloading.busy ? 'Downloading…' : 'Download'}
      </button>
    </>
  );
  return (
    <Page title="Audit log" actions={actions}>
      {error !== undefined && <ErrorNotice error={error} />}
      <QueryResult query={status} what="the audit log">
        {(data) => (
          <>
            {verifying.error === undefined && (
              <ChainState status={data} isChecking={verifying.loading || status.loading} />
            )}
            <AuditFilters />
            <AuditEntries key={JSON.stringify([filter, data.sequence])} filter={filter} />
          </>
        )}
      </QueryResult>
    </Page>
  );
}
