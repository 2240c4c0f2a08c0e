import type { RecoveryView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { usePoll } from '../data/lib/use-poll.js';
import { useRequest } from '../data/lib/use-request.js';
import { may } from '../data/state/roles.js';
import { navigate } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { Dialog, DialogActions } from '../ui/dialog.js';
import { Diff } from '../ui/diff.js';
import { ErrorNotice, Notice } from '../ui/notice.js';
import { Loading, Page, Section } from '../ui/page.js';
import { Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

const choices = {
  'recovery.adopt': {
    title: 'Adopt the newer state',
    action: 'Adopt',
    effect: 'The controller recovers what it has missed. Nodes keep what they run.',
  },
  'recovery.apply': {
    title: 'Roll out the restored spec',
    action: 'Roll out',
    effect:
      'The restored spec becomes a new revision. It replaces what the nodes run, behind the usual gates.',
  },
} as const;

type Choice = keyof typeof choices;

/** Compares a restored controller with its nodes, and lets administrators decide. */
export function RecoveryPage({ user }: PageProps): JSX.Element {
  const { data, error } = usePoll((signal) => call('recovery.get', {}, signal), 3000, []);
  const [choice, setChoice] = useState<Choice>();
  const isOpen = data !== undefined && data.ahead.length > 0;
  const actions = isOpen && may(user.role, 'admin') && (
    <>
      <button
        type="button"
        class="button primary"
        disabled={data.newer === null}
        onClick={() => setChoice('recovery.adopt')}
      >
        {choices['recovery.adopt'].title}…
      </button>
      <button type="button" class="button" onClick={() => setChoice('recovery.apply')}>
        {choices['recovery.apply'].title}…
      </button>
    </>
  );
  return (
    <Page title="Recovery" actions={actions}>
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the comparison" />}
      {data?.warnings.map((warning) => (
        <Notice key={warning} tone="warn" title={warning} />
      ))}
      {data?.ahead.length === 0 && <p>No node is ahead of the controller.</p>}
      {isOpen && <Comparison view={data} />}
      {choice !== undefined && <Confirmation choice={choice} onClose={() => setChoice(undefined)} />}
    </Page>
  );
}

function Comparison({ view: { ahead, newer } }: { view: RecoveryView }): JSX.Element {
  return (
    <>
      <p>
        The controller’s data is older than what the nodes have seen, as after a restore. Services keep
        running.
      </p>
      {newer !== null && (
        <Section title="Newer state" aside={<Time at={newer.at} />}>
          <ul class="changes">
            {newer.changes.map((change) => (
              <li key={change}>{change}</li>
            ))}
          </ul>
          <Diff text={newer.text} label="Changes from the restored spec to the newer one" />
        </Section>
      )}
      <Section title="Nodes that are ahead">
        <Table
          caption="Nodes that are ahead"
          rows={ahead}
          rowKey={({ node }) => node}
          columns={[
            { heading: 'Node', kind: 'name', cell: ({ node }) => node },
            { heading: 'Revision', cell: ({ revision }) => revision },
            {
              heading: 'Evidence',
              cell: ({ verified }) => (verified ? 'signed checkpoint' : 'its own report'),
            },
          ]}
        />
      </Section>
    </>
  );
}

function Confirmation({ choice, onClose }: { choice: Choice; onClose: () => void }): JSX.Element {
  const { title, action, effect } = choices[choice];
  const { busy, error, run } = useRequest();
  const decide = () =>
    run(async () => {
      const { revision, rollout } = await call(choice, {});
      navigate(rollout === 'none' ? '/revisions' : `/rollouts/${revision}`);
    });
  return (
    <Dialog title={`${title}?`} onClose={onClose} closable={!busy}>
      <p>{effect}</p>
      {error !== undefined && <ErrorNotice error={error} />}
      <DialogActions busy={busy} onAction={() => void decide()} onCancel={onClose}>
        {action}
      </DialogActions>
    </Dialog>
  );
}
