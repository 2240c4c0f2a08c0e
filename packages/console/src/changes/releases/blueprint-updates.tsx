import type { BlueprintUpdate, Plan } from '@shoal/common';
import { fixedRisks, stepText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import { cluster } from '../../data/state/cluster.js';
import { may } from '../../data/state/roles.js';
import { navigate } from '../../data/state/router.js';
import { useRights } from '../../data/state/session.js';
import { useStore } from '../../data/state/store.js';
import { useBaseRevision } from '../../data/state/use-base-revision.js';
import { Checkbox } from '../../ui/checkbox.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { QueryResult } from '../../ui/query-result.js';
import { RowButton } from '../../ui/row-button.js';
import { type Column, Table } from '../../ui/table.js';
import { PlanWarnings } from '../editor/planned-rollout.js';

/** The services whose blueprints have newer versions, if there are any. */
export function BlueprintUpdates(): JSX.Element | null {
  const revision = useStore(cluster, ({ status }) => JSON.stringify(status?.revision));
  const { updates = [] } =
    useQuery((signal) => call('release.list-updates', {}, signal), [revision]).data ?? {};
  const [chosen, setChosen] = useState<readonly string[]>();
  const canUpdate = may(useRights().role, 'operator');
  if (updates.length === 0) return null;
  const free = updates.filter(({ isPinned }) => !isPinned).map(({ service }) => service);
  const button = ({ service, isPinned }: BlueprintUpdate) =>
    isPinned
      ? 'Pinned in the spec'
      : canUpdate && <RowButton label="Update" subject={service} onClick={() => setChosen([service])} />;
  const columns: Column<BlueprintUpdate>[] = [
    { heading: 'Service', kind: 'name', cell: ({ service }) => service },
    { heading: 'Blueprint', cell: ({ blueprint, from }) => `${blueprint}@${from}` },
    { heading: 'Newest', cell: ({ to }) => to },
    { heading: 'Fixes', cell: ({ fixes }) => fixedRisks(fixes) },
    { heading: 'Update', kind: 'actions', cell: button },
  ];
  return (
    <section aria-labelledby="blueprint-updates" class="release-history">
      <h2 id="blueprint-updates" class="table-title">
        Blueprint updates
      </h2>
      <Table
        caption="Services with older blueprints"
        columns={columns}
        rows={updates}
        rowKey={({ service }) => service}
      />
      {canUpdate && free.length > 1 && (
        <button type="button" class="button small" onClick={() => setChosen(free)}>
          Update all…
        </button>
      )}
      {chosen && <UpdateDialog services={chosen} onClose={() => setChosen(undefined)} />}
    </section>
  );
}

/** What the nodes would do or refuse, each thing once. */
function effects({ nodes }: Plan): string[] {
  const texts = nodes
    .flatMap(({ differences }) => differences)
    .flatMap(({ service, action, problem }) => {
      if (problem !== '') return `Nodes would refuse ${service}: ${problem.split('\n')[0]}`;
      return action === 'restart' || action === 'reload' ? `${service} will ${action}.` : [];
    });
  return texts.length === 0 ? ['Nothing will restart.'] : [...new Set(texts)];
}

function UpdateDialog({
  services,
  onClose,
}: {
  services: readonly string[];
  onClose: () => void;
}): JSX.Element {
  const query = useQuery(
    (signal) =>
      Promise.all([
        call('release.list-updates', { services }, signal),
        call('release.plan-update', { services }, signal),
      ]),
    [],
  );
  const base = useBaseRevision();
  const [backup, setBackup] = useState(true);
  const databases = (query.data?.[0].updates ?? [])
    .filter(({ needsBackup }) => needsBackup)
    .map(({ service }) => service);
  const losses = (query.data?.[1].losses ?? []).map(({ text }) => text);
  const submit = async () => {
    const confirmed = losses.length > 0;
    navigate(
      `/rollouts/${(await call('release.update', { services, backup, confirmed, ...base })).revision}`,
    );
  };
  return (
    <FormDialog
      title={`Update ${services.length === 1 ? services[0] : `${services.length} services`}?`}
      action="Update"
      busyAction={backup && databases.length > 0 ? 'Backing up…' : 'Update'}
      disabled={query.data === undefined}
      submit={submit}
      onClose={onClose}
    >
      <p>Only the blueprints change, node by node. Releases, settings and secrets stay as they are.</p>
      <QueryResult query={query} what="the plan">
        {([{ steps }, plan]) => (
          <>
            <PlanWarnings warnings={[...losses, ...steps.map(stepText), ...plan.warnings]} />
            <ul>
              {effects(plan).map((text) => (
                <li key={text}>{text}</li>
              ))}
            </ul>
          </>
        )}
      </QueryResult>
      {databases.length > 0 && (
        <Checkbox checked={backup} onChange={setBackup}>
          Back up {databases.join(', ')} first. Keep this page open until the update starts.
        </Checkbox>
      )}
    </FormDialog>
  );
}
