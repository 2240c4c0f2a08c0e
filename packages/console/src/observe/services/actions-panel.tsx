import type { ActionSummary, ServiceView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { type Column, Table } from '../../ui/table.js';
import { ActionDialog } from './action-dialog.js';

/** The actions of a service's blueprint that the user may run. */
export function ActionsPanel({ service }: { readonly service: ServiceView }): JSX.Element | null {
  const [chosen, setChosen] = useState<ActionSummary>();
  const { role } = useRights();
  const actions = (service.actions ?? []).filter((action) => may(role, action.role ?? 'operator'));
  if (actions.length === 0) return null;
  const columns: Column<ActionSummary>[] = [
    {
      heading: 'Action',
      kind: 'name',
      cell: (action) => (
        <button type="button" class="button" onClick={() => setChosen(action)}>
          {action.name}…
        </button>
      ),
    },
    { heading: 'What it does', kind: 'text', cell: ({ description }) => description },
  ];
  return (
    <section aria-labelledby="actions">
      <h2 id="actions" class="table-title">
        Actions
      </h2>
      <Table
        caption={`Actions of ${service.name}`}
        columns={columns}
        rows={actions}
        rowKey={({ name }) => name}
      />
      {chosen !== undefined && (
        <ActionDialog service={service} action={chosen} onClose={() => setChosen(undefined)} />
      )}
    </section>
  );
}
