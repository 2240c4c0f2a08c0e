import type { MaintenanceRunView } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Dialog } from '../../ui/dialog.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { QueryResult } from '../../ui/query-result.js';

const choices = [
  ['all', 'Install all updates, not only security updates'],
  ['reboots', 'Reboot if needed'],
  ['allowDowntime', 'Allow downtime where no other node can take the requests'],
] as const;

/** Shows the plan of a system update, and starts it. */
export function StartUpdate({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [chosen, setChosen] = useState({ all: false, reboots: true, allowDowntime: false });
  const { reboots, ...flags } = chosen;
  const input = { ...flags, reboot: reboots ? 'if-needed' : 'never' } as const;
  const plan = useQuery((signal) => call('system-update.plan', input, signal), [flags.allowDowntime]);
  const { busy, error, run } = useRequest();
  const hasHosts = plan.data?.nodes.some(({ status }) => status === 'pending') === true;
  const submit = (event: Event) => {
    event.preventDefault();
    void run(() => call('system-update.start', input).then(onClose));
  };
  return (
    <Dialog title="Update the hosts?" onClose={onClose} closable={!busy}>
      <form class="form" onSubmit={submit}>
        <p>One host after another is drained, updated and checked. The first failure stops the update.</p>
        {choices.map(([key, label]) => (
          <label key={key} class="check">
            <input
              type="checkbox"
              checked={chosen[key]}
              onChange={() => setChosen({ ...chosen, [key]: !chosen[key] })}
            />{' '}
            {label}
          </label>
        ))}
        <QueryResult query={plan} what="the plan">
          {({ nodes }) => <Plan nodes={nodes} />}
        </QueryResult>
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="dialog-actions">
          <button type="button" class="button" onClick={onClose} disabled={busy}>
            Cancel
          </button>
          <button type="submit" class="button primary" disabled={busy || plan.loading || !hasHosts}>
            {busy ? 'Starting…' : 'Start update'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

/** The order of the nodes in a planned run, and those that will be skipped. */
export function Plan({ nodes }: Pick<MaintenanceRunView, 'nodes'>): JSX.Element {
  const named = (reason: string) =>
    listed(
      nodes.filter(({ message }) => message === reason).map(({ node }) => node),
      8,
    );
  const reasons = new Set(nodes.filter(({ status }) => status === 'skipped').map(({ message }) => message));
  return (
    <>
      {named('') !== '' && <p>Order: {named('')}</p>}
      {[...reasons].map((reason) => (
        <Notice key={reason} tone="warn" title={`${named(reason)} will be skipped`}>
          <p>Reason: {reason}.</p>
        </Notice>
      ))}
    </>
  );
}
