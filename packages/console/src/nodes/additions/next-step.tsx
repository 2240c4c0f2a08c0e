import type { AdditionView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Field } from '../../ui/field.js';
import { ErrorNotice } from '../../ui/notice.js';
import { ConfirmKeys, unknownKeys } from './confirm-keys.js';

/** Confirms host keys, and starts a check or the installation. */
export function NextStep({
  addition,
  onChange,
}: {
  addition: AdditionView;
  onChange: () => void;
}): JSX.Element {
  const { id, hosts, state } = addition;
  const [ticked, setTicked] = useState<readonly string[]>([]);
  const [sudoPassword, setSudoPassword] = useState('');
  const { busy, error, run } = useRequest();
  const keys = unknownKeys(addition);
  const confirm = keys
    .filter((key) => ticked.includes(key.id))
    .map(({ name, fingerprint }) => ({ name, fingerprint }));
  const due = hosts.filter(({ status }) => status === 'ready' || status === 'failed');
  const input = { id, ...(sudoPassword === '' ? {} : { sudoPassword }) };
  // The buttons aren't `disabled`, because they would lose the keyboard's focus.
  const isBusy = busy || state !== 'waiting';
  const canCheck = !isBusy && (confirm.length > 0 || keys.length < hosts.length);
  const check = (event: Event) => {
    event.preventDefault();
    if (canCheck) void run(() => call('addition.check', { ...input, confirm }).then(onChange));
  };
  const install = () => {
    if (!isBusy) void run(() => call('addition.install', input).then(onChange));
  };
  return (
    <form class="form next-step" onSubmit={check}>
      {keys.length > 0 && <ConfirmKeys keys={keys} ticked={ticked} onChange={setTicked} />}
      {hosts.some(({ target, status }) => target.user !== 'root' && status !== 'added') && (
        <Field
          label="Password for sudo"
          type="password"
          autocomplete="new-password"
          hint="Only if sudo asks for one. It isn’t stored."
          value={sudoPassword}
          onInput={setSudoPassword}
        />
      )}
      {error !== undefined && <ErrorNotice error={error} />}
      <div class="actions">
        <button type="submit" class={due.length > 0 ? 'button' : 'button primary'} aria-disabled={!canCheck}>
          {keys.length > 0 ? 'Confirm and check' : 'Check again'}
        </button>
        {due.length > 0 && (
          <button type="button" class="button primary" aria-disabled={isBusy} onClick={install}>
            {due.every(({ status }) => status === 'failed') ? 'Retry' : 'Install'} on{' '}
            {count(due.length, 'host')}
          </button>
        )}
      </div>
    </form>
  );
}
