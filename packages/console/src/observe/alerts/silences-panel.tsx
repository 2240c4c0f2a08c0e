import type { SilenceView } from '@shoal/common';
import { silencedAlerts } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { listsEveryMs, usePoll } from '../../data/lib/use-poll.js';
import { refreshStatus } from '../../data/state/cluster.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { Section } from '../../ui/page.js';
import { QueryResult } from '../../ui/query-result.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { SilenceButton } from './new-silence.js';

const columns: readonly Column<SilenceView>[] = [
  { heading: 'Alerts', kind: 'name', cell: silencedAlerts },
  { heading: 'Ends', cell: ({ endsAt }) => <Time at={endsAt} /> },
  { heading: 'By', cell: ({ createdBy }) => createdBy },
  { heading: 'Reason', cell: ({ reason }) => reason },
];

/** Lists, adds and ends the silences of alerts. */
export function SilencesPanel(): JSX.Element {
  const query = usePoll((signal) => call('alert.list-silences', {}, signal), listsEveryMs, []);
  const maySilence = may(useRights().role, 'operator');
  const changed = async () => {
    query.reload();
    await refreshStatus();
  };
  const end = (silence: SilenceView) => (
    <DialogButton
      label="End"
      subject={`the silence of ${silencedAlerts(silence)}`}
      submit={() => call('alert.unsilence', { id: silence.id }).then(changed)}
    >
      <p>Receivers will get these alerts again.</p>
    </DialogButton>
  );
  return (
    <Section title="Silences" aside={<SilenceButton isSmall onAdded={query.reload} />}>
      <QueryResult query={query} what="the silences">
        {({ silences }) =>
          silences.length === 0 ? (
            <p class="muted">No alerts are silenced.</p>
          ) : (
            <Table
              caption="Silences, oldest first"
              columns={
                maySilence ? [...columns, { heading: 'Actions', kind: 'actions', cell: end }] : columns
              }
              rows={silences}
              rowKey={({ id }) => id}
            />
          )
        }
      </QueryResult>
    </Section>
  );
}
