import { stepText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { PlanWarnings } from '../../changes/editor/planned-rollout.js';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Dialog, DialogActions } from '../../ui/dialog.js';
import { ErrorNotice } from '../../ui/notice.js';
import { QueryResult } from '../../ui/query-result.js';
import { Plan } from '../maintenance/start-update.js';

/** Shows the plan of an upgrade, and starts it. */
export function StartUpgrade({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const plan = useQuery((signal) => call('upgrade.plan', {}, signal), []);
  const { busy, error, run } = useRequest();
  const [isAccepted, setAccepted] = useState(false);
  const stops = plan.data?.steps?.filter((step) => step.stops).map(({ name }) => name) ?? [];
  const start = (version: string) =>
    void run(() => call('upgrade.start', { version, ...(isAccepted && { accept: stops }) }).then(onClose));
  return (
    <Dialog
      title={plan.data === undefined ? 'Upgrade Shoal' : `Upgrade Shoal to ${plan.data.to}?`}
      onClose={onClose}
      closable={!busy}
    >
      <QueryResult query={plan} what="the plan">
        {({ from, to, nodes, warnings = [], steps = [] }) => (
          <div class="form">
            <p>
              {from === to ? 'The controller is up to date.' : 'The controller goes first, and restarts.'} The
              agents follow in batches, while their services keep running. If a host fails, the upgrade is
              rolled back.
            </p>
            <PlanWarnings warnings={[...steps.map(stepText), ...warnings]} />
            <Plan nodes={nodes} />
            {stops.length > 0 && (
              <Checkbox checked={isAccepted} onChange={setAccepted}>
                Upgrade although these steps risk data: {stops.join(', ')}
              </Checkbox>
            )}
            {error !== undefined && <ErrorNotice error={error} />}
            <DialogActions busy={busy} onAction={() => start(to)} onCancel={onClose}>
              {busy ? 'Starting…' : 'Start upgrade'}
            </DialogActions>
          </div>
        )}
      </QueryResult>
    </Dialog>
  );
}
