import type { ProtectionProviderView, UnderAttackView } from '@shoal/common';
import { capitalized } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { may } from '../../data/state/roles.js';
import type { PageProps } from '../../data/state/session.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Badge, type Look, look } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { SwitchOffDialog, SwitchOnDialog } from './under-attack-dialogs.js';

const pollMs = 3000;

const looks: Readonly<Record<ProtectionProviderView['state'], Look>> = {
  off: look('quiet', 'minus', 'off', 'Shoal has changed nothing there'),
  'switching-on': look('busy', 'sync', 'switching on', 'The provider hasn’t confirmed yet'),
  on: look('warn', 'alert', 'on', 'The provider protects the cluster'),
  'switching-off': look('busy', 'sync', 'switching off', 'The provider hasn’t confirmed yet'),
  'left-alone': look('quiet', 'pause', 'left alone', 'Someone else has set or changed the level'),
};

function providerLook({ state, problem }: ProtectionProviderView): Look {
  const shown = looks[state];
  return problem === null ? shown : look('bad', 'cross', `${shown.word}, failing`, 'Shoal keeps trying');
}

const columns: readonly Column<ProtectionProviderView>[] = [
  { heading: 'Provider', kind: 'name', cell: ({ name }) => name },
  { heading: 'State', kind: 'status', cell: (provider) => <Badge shown={providerLook(provider)} /> },
  { heading: 'Kind', cell: ({ kind }) => capitalized(kind) },
  { heading: 'Previous level', cell: ({ previousLevel }) => previousLevel ?? '–' },
  { heading: 'Last answer', cell: ({ answeredAt }) => <Time at={answeredAt} /> },
];

function Threshold({ threshold }: Pick<UnderAttackView, 'threshold'>): JSX.Element {
  if (threshold === null) return <>No threshold is set, so it only starts by hand.</>;
  const { services, requestsPerSecond, measured, pausedUntil } = threshold;
  return (
    <>
      The threshold is {requestsPerSecond.toLocaleString('en')} requests per second of {services.join(', ')}.
      Now: {measured?.toLocaleString('en') ?? 'unknown'}.
      {pausedUntil !== null && (
        <>
          {' '}
          The threshold is paused, and applies again <Time at={pausedUntil} />.
        </>
      )}
    </>
  );
}

function State({ view: { attack, threshold, providers } }: { view: UnderAttackView }): JSX.Element {
  if (providers.length === 0) {
    return (
      <p class="empty">
        No protection providers are configured. Add Cloudflare or a webhook to <code>underAttack</code> in
        controller.yaml.
      </p>
    );
  }
  return (
    <div class="under-attack">
      {attack !== null && (
        <Notice tone="warn" title="Under-attack mode is on">
          <p>
            {attack.by ?? 'A flood'} started it <Time at={attack.since} />.{' '}
            {attack.by === null ? 'It ends when requests are calm. Earliest end:' : 'It ends'}{' '}
            <Time at={attack.until} />.
          </p>
        </Notice>
      )}
      {providers.map(
        ({ name, problem }) =>
          problem !== null && (
            <Notice key={name} tone="bad" title={`Provider ${name} fails`}>
              <p>{capitalized(problem)}.</p>
            </Notice>
          ),
      )}
      <p>
        {attack === null && 'The mode is off. '}
        <Threshold threshold={threshold} />
      </p>
      <Table caption="Protection providers" columns={columns} rows={providers} rowKey={({ name }) => name} />
    </div>
  );
}

function ClusterPanel({ mayChange }: { mayChange: boolean }): JSX.Element {
  const [dialog, setDialog] = useState<'on' | 'off'>();
  const { data, error } = usePoll((signal) => call('under-attack.get', {}, signal), pollMs, [dialog]);
  const close = () => setDialog(undefined);
  const isOn = data?.attack != null;
  const buttons = (
    <div class="actions">
      <button type="button" class="button" onClick={() => setDialog('on')}>
        {isOn ? 'Change the end…' : 'Switch on…'}
      </button>
      {(isOn || data?.providers.some(({ state }) => state === 'switching-off')) && (
        <button type="button" class="button" onClick={() => setDialog('off')}>
          Switch off…
        </button>
      )}
    </div>
  );
  return (
    <>
      <Section title="Under-attack mode" aside={mayChange && (data?.providers.length ?? 0) > 0 && buttons}>
        {error !== undefined && <ErrorNotice error={error} />}
        {data !== undefined && <State view={data} />}
      </Section>
      {dialog === 'on' && <SwitchOnDialog onClose={close} />}
      {dialog === 'off' && <SwitchOffDialog hasThreshold={data?.threshold != null} onClose={close} />}
    </>
  );
}

/** Under-attack mode with its providers. It concerns the whole cluster, so users with a scope see nothing. */
export function UnderAttackPanel({ user }: Pick<PageProps, 'user'>): JSX.Element | null {
  return user.scope === undefined ? <ClusterPanel mayChange={may(user.role, 'operator')} /> : null;
}
