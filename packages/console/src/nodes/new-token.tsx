import type { NewTokenView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { count } from '../data/lib/format.js';
import { commaList } from '../data/lib/names.js';
import { useRequest } from '../data/lib/use-request.js';
import { Checkbox } from '../ui/checkbox.js';
import { CopyButton } from '../ui/copy-button.js';
import { Dialog, DialogActions, DoneButton } from '../ui/dialog.js';
import { Field } from '../ui/field.js';
import { ErrorNotice } from '../ui/notice.js';
import { Scrollable } from '../ui/scrollable.js';
import { SelectField } from '../ui/select-field.js';
import { Time } from '../ui/text.js';
import { AgentSnippet, agentYaml } from './join-help.js';

/** Asks for the lifetime and uses of a new token, then shows it once. */
export function NewToken({ onClose }: { onClose: () => void }): JSX.Element {
  const [created, setCreated] = useState<NewTokenView>();
  return (
    <Dialog title={created === undefined ? 'Create a join token' : 'New join token'} onClose={onClose}>
      {created === undefined ? (
        <TokenForm onClose={onClose} onCreated={setCreated} />
      ) : (
        <ShownOnce token={created} onClose={onClose} />
      )}
    </Dialog>
  );
}

const lifetimes = [
  ['15m', '15 minutes'],
  ['1h', '1 hour'],
  ['24h', '1 day'],
  ['7d', '7 days'],
  ['30d', '30 days'],
] as const;

function TokenForm({
  onClose,
  onCreated,
}: {
  onClose: () => void;
  onCreated: (token: NewTokenView) => void;
}): JSX.Element {
  const [ttl, setTtl] = useState('1h');
  const [uses, setUses] = useState('1');
  const [ephemeral, setEphemeral] = useState(false);
  const [site, setSite] = useState('');
  const [labels, setLabels] = useState('');
  const { busy, error, run } = useRequest();
  const submit = (event: Event) => {
    event.preventDefault();
    const input = {
      ...(ephemeral ? { ephemeral } : { ttl, uses: Number(uses) }),
      ...(site && { site }),
      ...(labels && { labels: commaList(labels) }),
    };
    void run(async () => onCreated(await call('token.create', input)));
  };
  return (
    <form class="form" onSubmit={submit}>
      {error !== undefined && <ErrorNotice error={error} />}
      <Checkbox checked={ephemeral} onChange={setEphemeral} draftName="ephemeral">
        For an autoscaling group
      </Checkbox>
      {ephemeral ? (
        <p class="muted">
          The token works until you revoke it. Its nodes hold no data, and are forgotten ten minutes after
          their hosts are gone.
        </p>
      ) : (
        <>
          <SelectField label="Valid for" options={lifetimes} value={ttl} onChange={setTtl} />
          <Field
            label="Number of nodes that can join"
            type="number"
            min={1}
            max={1000}
            required
            value={uses}
            onInput={setUses}
          />
        </>
      )}
      <Field
        label="Location"
        hint={
          ephemeral ? 'Such as default. Only nodes there can join.' : 'Optional. Only nodes there can join.'
        }
        required={ephemeral}
        value={site}
        onInput={setSite}
      />
      <Field
        label="Labels"
        hint="Optional, separated by commas. Services can select nodes by them."
        value={labels}
        onInput={setLabels}
      />
      <DialogActions busy={busy} onCancel={onClose}>
        Create
      </DialogActions>
    </form>
  );
}

function ShownOnce({ token, onClose }: { token: NewTokenView; onClose: () => void }): JSX.Element {
  return (
    <>
      <p>
        <strong>Copy it now. It won’t be shown again.</strong> Valid for {count(token.uses, 'node')}, expires{' '}
        <Time at={token.expiresAt} />.
      </p>
      <Scrollable class="snippet wrap" label="Join token">
        {token.token}
      </Scrollable>
      <CopyButton text={token.token} label="Copy token" />
      <p>
        Add these lines to <code>/etc/shoal/agent.yaml</code> on the host, then start the agent. If the host
        can’t reach the controller at this address, use another one.
      </p>
      <AgentSnippet {...token} />
      <CopyButton text={agentYaml(token)} label="Copy lines" />
      <DoneButton onClick={onClose} />
    </>
  );
}
