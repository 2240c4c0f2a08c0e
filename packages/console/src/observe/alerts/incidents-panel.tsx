import type { JSX } from 'preact';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { IncidentTable } from './incident-table.js';
import { useIncidents } from './use-incidents.js';

/** The open incidents, and the last ended ones. */
export function IncidentsPanel(): JSX.Element {
  const { data, error } = useIncidents();
  return (
    <Section title="Incidents">
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the incidents" />}
      {data?.length === 0 && <p class="muted">No incidents.</p>}
      {data !== undefined && data.length > 0 && <IncidentTable incidents={data} />}
    </Section>
  );
}
