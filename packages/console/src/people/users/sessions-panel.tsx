import type { SessionView, UserView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { Section } from '../../ui/page.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

type Selection = SessionView | 'others';

const columns = (end: (session: SessionView) => void): readonly Column<SessionView>[] => [
  {
    heading: 'Client',
    kind: 'name',
    cell: ({ client }) => <bdi class="user-name">{client || 'Unknown'}</bdi>,
  },
  { heading: 'Kind', cell: ({ kind }) => (kind === 'cli' ? 'command line' : 'browser') },
  { heading: 'Address', cell: ({ address }) => address || '–' },
  { heading: 'Logged in', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'Last used', cell: ({ usedAt, isCurrent }) => (isCurrent ? 'now' : <Time at={usedAt} />) },
  {
    heading: 'Actions',
    kind: 'actions',
    cell: (session) =>
      session.isCurrent ? (
        <span class="muted">This session</span>
      ) : (
        <button type="button" class="button small" onClick={() => end(session)}>
          End session…
        </button>
      ),
  },
];

interface SessionsPanelProps {
  readonly user: UserView;
  readonly sessions: readonly SessionView[];
  readonly onChanged: () => void;
}

/** Lists and ends a person's own sessions. */
export function SessionsPanel({ user, sessions, onChanged }: SessionsPanelProps): JSX.Element {
  const [ending, setEnding] = useState<Selection>();
  const close = () => {
    setEnding(undefined);
    onChanged();
  };
  const endOthers = (
    <button type="button" class="button small" onClick={() => setEnding('others')}>
      End all others…
    </button>
  );
  return (
    <Section title="Sessions" aside={sessions.length > 1 && endOthers}>
      <Table caption="Your sessions" columns={columns(setEnding)} rows={sessions} rowKey={({ id }) => id} />
      {ending !== undefined && <EndSessions user={user} which={ending} onClose={close} />}
    </Section>
  );
}

function EndSessions({
  user,
  which,
  onClose,
}: {
  user: UserView;
  which: Selection;
  onClose: () => void;
}): JSX.Element {
  const [password, setPassword] = useState('');
  const selection = which === 'others' ? { others: true } : { id: which.id };
  const submit = () => call('account.end-sessions', { ...selection, password }).then(onClose);
  const title =
    which === 'others'
      ? 'End all other sessions'
      : `End the session of ${which.client || 'an unknown client'}`;
  return (
    <FormDialog title={title} action="End" submit={submit} onClose={onClose}>
      <p>If you don’t recognize a session, also change your password.</p>
      {user.provider === null && (
        <Field
          label="Your password"
          type="password"
          autocomplete="current-password"
          required
          value={password}
          onInput={setPassword}
        />
      )}
    </FormDialog>
  );
}
