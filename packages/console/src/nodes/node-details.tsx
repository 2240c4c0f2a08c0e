import type { HashView, NodeView } from '@shoal/common';
import type { JSX } from 'preact';
import { formatBytes } from '../data/lib/format.js';
import { configurationState } from '../data/lib/node-summary.js';
import { Lease } from '../license/license-badge.js';
import { type Fact, FactList } from '../ui/fact-list.js';
import { Link } from '../ui/link.js';
import { RowButton } from '../ui/row-button.js';
import { WordBadge } from '../ui/status.js';
import { AsOf, Hash, Time } from '../ui/text.js';

/** A node's three hashes, and what they mean together. */
export function Hashes({ node }: { node: NodeView }): JSX.Element {
  return (
    <>
      <dl class="hashes">
        <HashRow name="Desired" meaning="what the spec asks for" view={node.desired} />
        <HashRow
          name="Running"
          meaning={node.connected ? 'measured by the agent' : 'last measured by the agent'}
          view={node.running}
        />
        <HashRow name="Failed" meaning="last failed attempt; not retried automatically" view={node.failed} />
      </dl>
      <p class="verdict">
        {configurationState(node)}
        {!node.connected && node.desired !== null && <AsOf at={node.lastSeenAt} />}.
      </p>
    </>
  );
}

function HashRow({
  name,
  meaning,
  view,
}: {
  name: string;
  meaning: string;
  view: HashView | null;
}): JSX.Element {
  return (
    <div>
      <dt>
        {name} <span class="hint">{meaning}</span>
      </dt>
      <dd>
        <Hash hash={view?.hash} />
        {view !== null && view.revision > 0 && (
          <Link to={`/revisions/${view.revision}`} class="hash-revision">
            revision {view.revision}
          </Link>
        )}
      </dd>
    </div>
  );
}

/** The process and health of each service. For an offline node, the last known states. */
export function Services({
  node,
  onDrain,
}: {
  node: NodeView;
  /** Opens the dialog that drains one service. Without it, there are no buttons for that. */
  onDrain?: (service: string) => void;
}): JSX.Element {
  const { services } = node;
  const stale = !node.connected;
  if (services.length === 0) return <p class="muted">No services run here yet.</p>;
  return (
    <ul class="services">
      {services.map((service) => (
        <li key={service.service}>
          <div class="service-head">
            <strong>{service.service}</strong>
            <span class="pair">
              <span class="muted">process</span> <WordBadge word={service.process} stale={stale} />
            </span>
            <span class="pair">
              <span class="muted">health</span> <WordBadge word={service.health} stale={stale} />
            </span>
            {node.failing?.includes(service.service) && (
              <WordBadge word="failing" title="It passes its health check, but its clients get errors" />
            )}
            {node.draining.includes(service.service) && (
              <WordBadge word="draining" title="Load balancers send no new requests here" stale={stale} />
            )}
            {onDrain !== undefined && !node.drainAsked.includes(service.service) && (
              <RowButton
                quiet
                label="Drain"
                subject={service.service}
                onClick={() => onDrain(service.service)}
              />
            )}
          </div>
          <p class="hint">
            started <Time at={service.startedAt} none="at an unknown time" />, restarted {service.restarts}{' '}
            {service.restarts === 1 ? 'time' : 'times'}
            {service.detail !== '' && <>; {service.detail}</>}
            {stale && <AsOf at={node.lastSeenAt} />}
          </p>
          {service.warning !== undefined && (
            <p class="finding-warning">
              <strong>Warning:</strong> {service.warning}
            </p>
          )}
        </li>
      ))}
    </ul>
  );
}

/** What people call the facts that agents report. */
const factNames: Readonly<Record<string, string>> = {
  arch: 'architecture',
  cores: 'CPU cores',
  hostname: 'host name',
  memoryBytes: 'memory',
  os: 'distribution',
  osName: 'operating system',
  osFamily: 'family of the distribution',
  selinux: 'SELinux',
  osVersion: 'version of the distribution',
};

/** Names of facts whose values are in bytes. */
const byteFacts = /(memory|bytes)/i;

/** Facts that the agent reports about its host, and what the controller knows about the agent. */
export function Facts({ node }: { node: NodeView }): JSX.Element {
  const facts: readonly Fact[] = [
    ['location', node.site],
    ...(node.labels === undefined ? [] : [['labels', node.labels.join(', ')] as const]),
    ...(node.forgetAfter === undefined
      ? []
      : [['ephemeral', `forgotten when it is gone for ${node.forgetAfter}`] as const]),
    ['gossip address', node.address === '' ? '–' : <code>{node.address}</code>],
    ...(node.chosenAddress === undefined ? [] : [['chosen address', node.chosenAddress] as const]),
    ...(node.formerNames === undefined ? [] : [['former names', node.formerNames.join(', ')] as const]),
    ['gossip status', node.member ?? 'not a member'],
    ['gossip key', node.gossipKeys === null ? '–' : <code>{node.gossipKeys.primary}</code>],
    ['lease', <Lease key="lease" node={node} />],
    ...(node.lease === null ? [] : [['tier', node.lease.tier] as const]),
    ['agent', node.connected ? 'connected' : 'offline'],
    ['last seen', node.connected ? 'now' : <Time key="seen" at={node.lastSeenAt} none="never" />],
    [
      'agent version',
      node.needsUpgrade
        ? `${node.agentVersion} (gets no changes until the ${node.needsUpgrade} is upgraded)`
        : node.agentVersion || '–',
    ],
    ['enrolled', <Time key="enrolled" at={node.enrolledAt} />],
    ['certificate expires', <Time key="expires" at={node.certificateExpiresAt} />],
    ...Object.entries(node.facts)
      .sort(([a], [b]) => a.localeCompare(b))
      .map(([name, value]) => [factNames[name] ?? name, factValue(name, value)] as const),
  ];
  return <FactList facts={facts} />;
}

function factValue(name: string, value: string): string {
  const number = Number(value);
  return byteFacts.test(name) && value !== '' && number > 10_000 ? formatBytes(number) : value;
}
