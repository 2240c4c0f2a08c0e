import type { RolloutStrategy } from '@shoal/common';
import { differencesOf, listed, lostRuleWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../data/api/api-error.js';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { useRequest } from '../data/lib/use-request.js';
import { readNewestRevision } from '../data/state/cluster.js';
import { navigate } from '../data/state/router.js';
import { Dialog, DialogActions } from './dialog.js';
import { DialogError } from './dialog-error.js';
import { DrainedNodes } from './drained-nodes.js';
import { LostRules } from './lost-rules.js';
import { Notice } from './notice.js';
import { PausesGit } from './pauses-git.js';
import { ReasonField } from './reason-field.js';
import { RevisionDifference } from './revision-difference.js';
import { StrategyField } from './strategy-field.js';
import { useWayBack } from './use-way-back.js';

interface RestoreRevisionProps {
  readonly revision: number;
  /** The newest revision: the changes are shown against it. */
  readonly newest: number;
  /** The later revision that the user wants to undo by this. */
  readonly undoes?: number;
  /** Default: the whole spec. */
  readonly services?: readonly string[] | undefined;
  /** With `services`: the cluster's settings too. Default: false. */
  readonly settings?: boolean;
  readonly onClose: () => void;
}

/** Shows what restoring a revision changes, commits it, and opens its rollout. */
export function RestoreRevision(props: RestoreRevisionProps): JSX.Element {
  const { revision, newest, undoes, settings = false, onClose } = props;
  const [services] = useState(props.services);
  // If another revision is committed meanwhile, the changes shown are outdated: the controller reports a
  // conflict.
  const [basedOn] = useState(newest);
  const [reason, setReason] = useState('');
  const [strategy, setStrategy] = useState<RolloutStrategy>();
  const [unchanged, setUnchanged] = useState(false);
  const wayBack = useWayBack();
  const { busy, error, run } = useRequest();
  // An undo must be quick, so it doesn't wait for this, and works without it.
  const lostRules = useQuery(
    async (signal) => {
      const { spec } = await call('revision.get', { number: revision }, signal);
      const { intended } = (await call('spec.preview', { spec }, signal)).rollout;
      return lostRuleWords(intended?.filter(({ service }) => services?.includes(service) ?? true));
    },
    [revision],
  );
  const unproved = useQuery(
    (signal) => call('revision.get', { number: revision, forRestore: true }, signal),
    [revision],
  );
  const submit = (event: Event) => {
    event.preventDefault();
    void run(async () => {
      try {
        const input = {
          revision,
          // Other services may change meanwhile.
          ...(services ? { settings, unchangedSince: basedOn } : { basedOn }),
          ...(services?.length ? { services } : {}),
          ...(reason === '' ? {} : { reason }),
          ...(strategy === undefined ? {} : { strategy }),
        };
        const result = await wayBack.send((isAccepted) =>
          call('spec.restore', { ...input, pastMigrations: isAccepted, oldSecrets: isAccepted }),
        );
        if (!result.changed) return setUnchanged(true);
        navigate(`/rollouts/${result.revision}`);
      } catch (thrown) {
        if (ApiError.from(thrown).code === 'conflict') readNewestRevision().catch(() => undefined);
        throw thrown;
      }
    });
  };
  return (
    <Dialog
      title={undoes === undefined ? `Restore revision ${revision}?` : `Undo revision ${undoes}?`}
      onClose={onClose}
      closable={!busy}
    >
      <form class="form" onSubmit={submit}>
        {undoes !== undefined && undoes < basedOn && (
          <LaterChanges from={undoes} to={basedOn} services={services} />
        )}
        {services ? (
          <p>
            This restores {listed([...services, ...(settings ? ['the cluster’s settings'] : [])], 5)} from
            revision {revision}. Everything else stays as it is.
          </p>
        ) : (
          <p>
            The spec of revision {revision} is committed as a new revision and rolled out, with the same
            blueprints, images and secret values as before. Changes from revision {basedOn}:
          </p>
        )}
        {unproved.data?.restoreWarnings?.map((text) => (
          <Notice key={text} tone="warn" title="It contains a change that didn’t succeed">
            <p>{text}.</p>
          </Notice>
        ))}
        <LostRules texts={lostRules.data ?? []} />
        <RevisionDifference from={basedOn} to={revision} services={services} />
        <PausesGit />
        <DrainedNodes />
        {error !== undefined && <DialogError error={error} onClose={onClose} />}
        {wayBack.checkbox}
        {unchanged && <p role="status">The cluster already runs this. Nothing was committed.</p>}
        <StrategyField
          value={strategy}
          onChange={setStrategy}
          specDefault={services ? 'As in the spec' : `As in revision ${revision}`}
        />
        <ReasonField value={reason} onInput={setReason} />
        <DialogActions busy={busy} onCancel={onClose}>
          {busy ? 'Restoring…' : undoes === undefined ? 'Restore' : 'Undo'}
        </DialogActions>
      </form>
    </Dialog>
  );
}

/** Warns if an undo of `from` also takes back changes that came after it. */
function LaterChanges({
  from,
  to,
  services,
}: { from: number; to: number } & Pick<RestoreRevisionProps, 'services'>): JSX.Element | null {
  const { data } = useQuery(
    async (signal) => services && differencesOf(await call('revision.diff', { from, to }, signal), services),
    [from, to],
  );
  if (services && !data?.changes.length && !data?.secrets.length) return null;
  const whose = services ? ` of ${listed(services, 5)}` : '';
  return <Notice tone="warn" title={`This also undoes all changes${whose} after revision ${from}.`} />;
}
