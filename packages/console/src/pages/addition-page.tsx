import type { AdditionView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { count } from '../data/lib/format.js';
import { usePoll } from '../data/lib/use-poll.js';
import { useRequest } from '../data/lib/use-request.js';
import { navigate } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { HostOutput } from '../nodes/additions/host-output.js';
import { HostTable } from '../nodes/additions/host-table.js';
import { AllowKey, KeyOutcome } from '../nodes/additions/key-panels.js';
import { additionLooks } from '../nodes/additions/looks.js';
import { NextStep } from '../nodes/additions/next-step.js';
import { rowOf, saveRows } from '../nodes/additions/rows.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';
import { RemovalDialog } from '../ui/removal-dialog.js';
import { Badge } from '../ui/status.js';
import { OnlyAdmins } from './additions-page.js';
import { NotFoundPage } from './not-found-page.js';

/** One addition of hosts, live. All of its state is on the controller. */
export function AdditionPage({ user, params }: PageProps): JSX.Element {
  const id = Number(params['id']);
  if (!Number.isInteger(id)) return <NotFoundPage />;
  return user.role === 'admin' ? <Addition id={id} /> : <OnlyAdmins />;
}

function Addition({ id }: { id: number }): JSX.Element {
  const [round, setRound] = useState(0);
  const { data, error } = usePoll((signal) => call('addition.get', { id }, signal), 1000, [round]);
  return (
    <Page title={`Addition ${id}`} actions={data && <Actions addition={data} />}>
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the addition" />}
      {data !== undefined && (
        <>
          <p role="status" class="actions">
            <Badge shown={additionLooks[data.state]} /> {data.added} of {count(data.hosts.length, 'host')}{' '}
            added. {additionLooks[data.state].meaning}.
          </p>
          <KeyOutcome addition={data} />
          <AllowKey addition={data} />
          {data.allowCommand !== null && <NextStep addition={data} onChange={() => setRound(round + 1)} />}
          <HostTable hosts={data.hosts} />
          <HostOutput addition={data} />
        </>
      )}
    </Page>
  );
}

function Actions({
  addition: { id, state, hosts, allowCommand },
}: {
  addition: AdditionView;
}): JSX.Element | null {
  const [asking, setAsking] = useState(false);
  const request = useRequest();
  const remaining = hosts.filter(({ status }) => status !== 'added');
  if (state === 'closing' || remaining.length === 0) return null;
  if (allowCommand === null) {
    const again = () => {
      saveRows(remaining.map(({ target }) => rowOf(target)));
      navigate('/additions');
    };
    return (
      <button type="button" class="button" onClick={again}>
        Start again with {count(remaining.length, 'host')}
      </button>
    );
  }
  const close = () => setAsking(false);
  const cancel = () => call('addition.cancel', { id }).then(close);
  return (
    <>
      <button type="button" class="button" onClick={() => setAsking(true)}>
        {remaining.length < hosts.length ? 'Cancel the rest…' : 'Cancel addition…'}
      </button>
      {asking && (
        <RemovalDialog
          title={`Stop adding ${count(remaining.length, 'host')}?`}
          action="Stop and delete the key"
          request={request}
          remove={cancel}
          onClose={close}
        >
          <p>
            Hosts that have joined stay in the cluster. Installations in progress stop, and aren’t undone.
          </p>
        </RemovalDialog>
      )}
    </>
  );
}
