import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { BlueprintUpdates } from '../changes/releases/blueprint-updates.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { ServiceTable } from '../observe/services/service-table.js';
import { useServices } from '../observe/services/use-services.js';
import { DataBackupLines } from '../ui/backup-line.js';
import { Field } from '../ui/field.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';
import { UnlessScoped } from '../ui/unless-scoped.js';

/** With more, not all rows are in the page, so the browser's own search may miss one. */
const mostWithoutSearch = 25;

/** All services with their traffic and problems, live. */
export function ServicesPage({ user }: PageProps): JSX.Element {
  const { data: services, error } = useServices();
  const [search, setSearch] = useState('');
  const found =
    services?.filter(({ name }) => name.toLowerCase().includes(search.trim().toLowerCase())) ?? [];
  const add = (
    <Link to="/catalog" class="button primary">
      Add a service
    </Link>
  );
  return (
    <Page title="Services" actions={may(user.role, 'operator') ? add : undefined}>
      {error !== undefined && <ErrorNotice error={error} />}
      {services === undefined && error === undefined && <Loading what="the services" />}
      {services?.length === 0 && (
        <UnlessScoped what="services">
          <p class="empty">No services yet.</p>
        </UnlessScoped>
      )}
      {((services?.length ?? 0) > mostWithoutSearch || search !== '') && (
        <Field label="Find a service" value={search} onInput={setSearch} autocomplete="off" />
      )}
      {found.length > 0 && <ServiceTable services={found} />}
      {found.length === 0 && search !== '' && <p class="empty">No such services.</p>}
      <DataBackupLines />
      <BlueprintUpdates />
    </Page>
  );
}
