import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { editBase, planBase } from '../../data/lib/edit-base.js';
import { sentence } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { may } from '../../data/state/roles.js';
import { navigate } from '../../data/state/router.js';
import { useRights } from '../../data/state/session.js';
import { Diff } from '../../ui/diff.js';
import { PausesGit } from '../../ui/pauses-git.js';
import { QueryResult } from '../../ui/query-result.js';
import { RemovalDialog } from '../../ui/removal-dialog.js';

/** Removes a service from the spec, and opens the rollout. */
export function RemoveButton({ service }: { service: string }): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (!may(useRights().role, 'operator')) return null;
  return (
    <>
      <button type="button" class="button" onClick={() => setOpen(true)}>
        Remove…
      </button>
      {isOpen && <RemoveDialog service={service} onClose={() => setOpen(false)} />}
    </>
  );
}

function RemoveDialog({ service, onClose }: { service: string; onClose: () => void }): JSX.Element {
  const query = useQuery(
    async (signal) => {
      const edited = await call(
        'spec.edit',
        { edits: [{ op: 'remove', path: ['services', service] }] },
        signal,
      );
      const plan = await call('spec.plan', { spec: edited.spec, ...planBase(edited) }, signal);
      const losses = (plan.losses ?? []).map(({ text }) => text);
      return { ...edited, effects: [...new Set([...losses, ...edited.warnings, ...plan.warnings])] };
    },
    [service],
  );
  const remove = async () => {
    if (query.data === undefined) return;
    const { spec } = query.data;
    const { revision } = await call('spec.apply', { spec, ...editBase(query.data), confirmed: true });
    navigate(`/rollouts/${revision}`);
  };
  return (
    <RemovalDialog
      title={`Remove ${service}?`}
      disabled={query.data === undefined}
      remove={remove}
      onClose={onClose}
    >
      <PausesGit />
      <QueryResult query={query} what="the plan">
        {({ effects, diff }) => (
          <>
            {effects.map((text) => (
              <p key={text}>{sentence(text)}</p>
            ))}
            <p>
              Its files and data stay on the hosts until you run <code>shoal service purge {service}</code>.
              Its secrets stay too.
            </p>
            <Diff text={diff} label="Changes of the spec" />
          </>
        )}
      </QueryResult>
    </RemovalDialog>
  );
}
