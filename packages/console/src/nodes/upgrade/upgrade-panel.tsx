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
import { UploadPackages } from './upload-packages.js';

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
  const [dialog, setDialog] = useState<'upload' | 'start'>();
  const close = () => setDialog(undefined);
  const { data, error } = usePoll((signal) => call('upgrade.get', {}, signal), pollMs, [dialog]);
  const { available = null, upgrade = null, acceptsUploads = false } = data ?? {};
  const isIdle = upgrade?.endedAt !== null;
  const buttons = (
    <div class="actions">
      {acceptsUploads && (
        <button type="button" class="button" onClick={() => setDialog('upload')}>
          Upload packages…
        </button>
      )}
      {available !== null && (
        <button type="button" class="button primary" onClick={() => setDialog('start')}>
          Upgrade to {available}…
        </button>
      )}
    </div>
  );
  return (
    <Section title="Shoal’s version" class="maintenance" aside={isAdmin && isIdle && buttons}>
      {error !== undefined && <ErrorNotice error={error} />}
      {data !== undefined && (
        <p>
          Controller: {data.controller}. Agents: {agentVersionsText(data)}.
        </p>
      )}
      {upgrade !== null && <Progress upgrade={upgrade} />}
      {data !== undefined && isIdle && available === null && (
        <HowToUpgrade {...{ isOnEtcd, acceptsUploads }} hostname={data.hostname} />
      )}
      {!isAdmin && isIdle && available !== null && (
        <p class="muted">An administrator can upgrade to {available}.</p>
      )}
      {dialog === 'upload' && <UploadPackages onStaged={() => setDialog('start')} onClose={close} />}
      {dialog === 'start' && <StartUpgrade onClose={close} />}
    </Section>
  );
}

interface HowToUpgradeProps {
  readonly isOnEtcd: boolean;
  readonly acceptsUploads: boolean;
  readonly hostname: string;
}

function HowToUpgrade({ isOnEtcd, acceptsUploads, hostname }: HowToUpgradeProps): JSX.Element {
  return (
    <p class="muted">
      To upgrade, {isOnEtcd && 'first upgrade each controller with apt, the leader last. Then '}
      {acceptsUploads ? (
        'upload the signed packages of the new version as an administrator.'
      ) : (
        <>
          stage the new packages as root on {isOnEtcd ? 'the leader' : hostname}:{' '}
          <code>shoal upgrade add FILE...</code>
          <br />A controller from Debian packages also takes uploads here, once root trusts your signing key:{' '}
          <code>shoal upgrade key trust FILE</code>
        </>
      )}
    </p>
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
