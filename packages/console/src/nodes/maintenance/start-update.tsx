import type { MaintenanceRunView } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import { Checkbox } from '../../ui/checkbox.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { Notice } from '../../ui/notice.js';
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
  const hasHosts = plan.data?.nodes.some(({ status }) => status === 'pending') === true;
  return (
    <FormDialog
      title="Update the hosts?"
      action="Start update"
      busyAction="Starting…"
      disabled={plan.loading || !hasHosts}
      submit={() => call('system-update.start', input).then(onClose)}
      onClose={onClose}
    >
      <p>One host after another is drained, updated and checked. The first failure stops the update.</p>
      {choices.map(([key, label]) => (
        <Checkbox
          key={key}
          draftName={key}
          checked={chosen[key]}
          onChange={(isOn) => setChosen({ ...chosen, [key]: isOn })}
        >
          {label}
        </Checkbox>
      ))}
      <QueryResult query={plan} what="the plan">
        {({ nodes }) => <Plan nodes={nodes} />}
      </QueryResult>
    </FormDialog>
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
