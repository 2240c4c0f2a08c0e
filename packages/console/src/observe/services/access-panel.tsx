import type { ServiceFirewallView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { visibleText } from '../../data/lib/names.js';
import { duration } from '../../data/lib/time.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { useRights } from '../../data/state/session.js';
import { type Fact, FactList } from '../../ui/fact-list.js';
import { GuideLink } from '../../ui/guide-link.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Time } from '../../ui/text.js';

/** Nodes report their visitors every 30 s. */
const everyMs = 15_000;
const mostVisitors = 5;

/** Who may connect to a service's ports, and who else has tried. It is empty for a service without ports. */
export function AccessPanel({ service }: { service: string }): JSX.Element | null {
  const { data, error } = usePoll((signal) => call('firewall.get', { service }, signal), everyMs, [service]);
  // A service that runs on no node has no rules.
  if (error?.reason === 'service-unknown') return null;
  const [view] = data?.services ?? [];
  const hasPorts = view !== undefined && view.publicPorts.length + view.closedPorts.length > 0;
  if (error === undefined && !hasPorts) return null;
  return (
    <Section title="Who may reach it" aside={<GuideLink to="guides/firewalls.md">Help</GuideLink>}>
      {error !== undefined && <ErrorNotice error={error} />}
      {data?.problems.map((text) => (
        <Notice key={text} tone="warn" title={text} />
      ))}
      {view && <Rules view={view} />}
    </Section>
  );
}

const portsText = (ports: readonly number[]) =>
  `${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')}`;

function Rules({ view }: { view: ServiceFirewallView }): JSX.Element {
  const { state, publicPorts, closedPorts, admits, closesInMs, visitors } = view;
  // The controller leaves out what is outside the user's scope.
  const isPartial = useRights().scope !== undefined;
  const admitted = isPartial ? [...admits, 'linked services outside your scope, if any'] : admits;
  const facts: Fact[] = [];
  if (publicPorts.length > 0) facts.push([portsText(publicPorts), 'anyone']);
  if (closedPorts.length > 0) facts.push([portsText(closedPorts), admitted.join(', ') || 'no other service']);
  // Scanners would bury the rest.
  const known = visitors.filter(({ isInternet, outcome }) => !isInternet || outcome === 'recorded');
  const willClose = closesInMs && !visitors.some(({ outcome }) => outcome === 'recorded');
  return (
    <>
      <FactList facts={facts} />
      {state === 'recording' && (
        <p>
          Other clients are only recorded, and can still connect.
          {willClose ? ` They will be refused in ${duration(closesInMs)}.` : ''}
        </p>
      )}
      {known.slice(0, mostVisitors).map(({ client, port, outcome, lastAt, remedy }) => (
        <p key={`${client} ${port}`} class="hint">
          {outcome === 'refused' ? 'Refused' : 'Recorded'} {visibleText(`${client} at ${port}`)},{' '}
          <Time at={lastAt} />. To admit it: <code>{visibleText(remedy)}</code>
        </p>
      ))}
      {known.length > mostVisitors && (
        <p class="hint">
          To see all {known.length} clients: <code>shoal firewall show {view.service}</code>
        </p>
      )}
    </>
  );
}
