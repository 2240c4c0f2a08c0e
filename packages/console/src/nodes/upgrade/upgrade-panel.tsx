import type { UpgradeView } from '@shoal/common';
import { agentVersionsText, upgradeSummary } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Time } from '../../ui/text.js';
import { StartUpgrade } from './start-upgrade.js';

const pollMs = 2000;
const tones = {
  controller: 'busy',
  agents: 'busy',
  'rolling-back': 'warn',
  succeeded: 'good',
  failed: 'bad',
  aborted: 'warn',
} as const;

/** Shoal's versions in the cluster, the newest upgrade, and the button that starts one. */
export function UpgradePanel({
  isAdmin,
  isOnEtcd,
}: {
  readonly isAdmin: boolean;
  readonly isOnEtcd: boolean;
}): JSX.Element {
  const [isAsking, setIsAsking] = useState(false);
  const { data, error } = usePoll((signal) => call('upgrade.get', {}, signal), pollMs, [isAsking]);
  const { available = null, upgrade = null } = data ?? {};
  const isIdle = upgrade?.endedAt !== null;
  const button = (
    <button type="button" class="button primary" onClick={() => setIsAsking(true)}>
      Upgrade to {available}…
    </button>
  );
  return (
    <Section
      title="Shoal’s version"
      class="maintenance"
      aside={isAdmin && isIdle && available !== null && button}
    >
      {error !== undefined && <ErrorNotice error={error} />}
      {data !== undefined && (
        <p>
          Controller: {data.controller}. Agents: {agentVersionsText(data)}.
        </p>
      )}
      {upgrade !== null && <Progress upgrade={upgrade} />}
      {data !== undefined && isIdle && available === null && (
        <p class="muted">
          To upgrade, first {isOnEtcd && 'upgrade each controller with apt, the leader last. Then '}stage the
          new packages as root on {isOnEtcd ? 'the leader' : data.hostname}:{' '}
          <code>shoal upgrade add FILE...</code>
        </p>
      )}
      {!isAdmin && isIdle && available !== null && (
        <p class="muted">An administrator can upgrade to {available}.</p>
      )}
      {isAsking && available !== null && (
        <StartUpgrade version={available} onClose={() => setIsAsking(false)} />
      )}
    </Section>
  );
}

function Progress({ upgrade }: { readonly upgrade: UpgradeView }): JSX.Element {
  const { status, message, by, startedAt } = upgrade;
  return (
    <Notice tone={tones[status]} title={upgradeSummary({ ...upgrade, message: '' })}>
      {message !== '' && <p>{message}.</p>}
      {status === 'controller' && <p>The controller will restart. This page reconnects by itself.</p>}
      <p>
        Started by {by} <Time at={startedAt} />
      </p>
    </Notice>
  );
}
