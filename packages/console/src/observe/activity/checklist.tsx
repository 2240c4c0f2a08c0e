import type { CertificateView, ServiceSummary, SettingsView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Badge, look } from '../../ui/status.js';

const hiddenKey = 'shoal.checklist-hidden';
const everyMs = 5_000;

const steps = [
  { name: 'hosts', to: '/additions', title: 'Connect hosts', hint: 'Add them over SSH, or with a token' },
  { name: 'service', to: '/catalog', title: 'Run a service', hint: 'Choose it from the catalog' },
  {
    name: 'certificate',
    to: '/certificates',
    title: 'Get a certificate',
    hint: 'Order, import or issue one for HTTPS',
  },
  {
    name: 'backups',
    to: '/backups',
    title: 'Send backups off-site',
    hint: 'Use a bucket or a network file system',
  },
  { name: 'alerts', to: '/alerts', title: 'Send alerts', hint: 'Add a receiver, such as a webhook' },
] as const;

const done = look('good', 'check', 'done', 'This is true now');
const open = look('quiet', 'dot', 'to do', 'This isn’t true yet');

/** What a new cluster needs, for administrators. It ends when all is done, or when they hide it in this browser. */
export function Checklist({ services }: { services: readonly ServiceSummary[] }): JSX.Element | null {
  const [isHidden, setHidden] = useState(wasHidden);
  if (services.length === 0) return <Steps services={services} />;
  const hide = () => {
    setHidden(true);
    try {
      localStorage.setItem(hiddenKey, 'yes');
    } catch {
      // Without storage, it returns with the page.
    }
  };
  return isHidden ? null : <Steps services={services} onHide={hide} />;
}

function wasHidden(): boolean {
  try {
    return localStorage.getItem(hiddenKey) !== null;
  } catch {
    return false;
  }
}

interface StepsProps {
  readonly services: readonly ServiceSummary[];
  readonly onHide?: () => void;
}

function Steps({ services, onHide }: StepsProps): JSX.Element | null {
  const hosts = useStore(cluster, ({ nodes }) => [...nodes.values()].some(({ connected }) => connected));
  const backup = useStore(cluster, ({ status }) => status?.backup);
  const { data, error } = usePoll(
    (signal) =>
      Promise.all([call('certificate.list', {}, signal), call('setting.get', { name: 'alerts' }, signal)]),
    everyMs,
    [],
  );
  if (data === undefined) return error === undefined ? null : <ErrorNotice error={error} />;
  const isDone = {
    hosts,
    service: services.some(({ members }) => (members['serving'] ?? 0) > 0),
    certificate: data[0].certificates.some(isValid),
    backups: backup?.leftHostAt != null,
    alerts: hasReceivers(data[1]),
  };
  if (steps.every(({ name }) => isDone[name])) return null;
  const hide = onHide && (
    <button type="button" class="button small quiet" onClick={onHide}>
      Hide
    </button>
  );
  return (
    <Section title="Set up this cluster" aside={hide}>
      <ol class="checklist">
        {steps.map(({ name, to, title, hint }) => (
          <li key={name}>
            <Badge shown={isDone[name] ? done : open} /> <Link to={to}>{title}</Link>{' '}
            {!isDone[name] && <span class="hint">{hint}</span>}
          </li>
        ))}
      </ol>
    </Section>
  );
}

/** One from the cluster's CA has no date until a node uses it. */
function isValid({ source, notAfter }: CertificateView): boolean {
  return notAfter === null ? source === 'cluster' : notAfter > Date.now();
}

function hasReceivers({ fixed, settings, problem }: SettingsView): boolean {
  const receivers = fixed['receivers'] ?? (problem === null ? settings['receivers'] : []);
  return Array.isArray(receivers) && receivers.length > 0;
}
