import {
  createNotice,
  getOrAdd,
  listed,
  type Notice,
  type NoticeAction,
  type NoticeCode,
  type NoticeDraft,
  seeAction,
  type TopologyFault,
  utcTime,
} from '@shoal/common';
import { logViewPath } from '@shoal/common/log-search';
import type { Fault } from '../../observe/causes/causes.js';
import { type Cause, type Diagnosis, keyOf } from './diagnose.js';
import { explainedBy } from './explained-by.js';
import type { Vertex } from './graph.js';
import type { Instance, Instances, Symptom } from './instances.js';
import { leadFor } from './leads.js';
import { releaseFor } from './releases.js';
import type { Release, Snapshot } from './snapshot.js';
import { visitorImpact } from './visitors.js';

interface Description
  extends Pick<NoticeDraft, 'code' | 'subject'>,
    Partial<Pick<Notice, 'severity' | 'at' | 'actions'>>,
    Partial<Pick<Fault, 'nodes' | 'errorShare' | 'remedy'>> {
  readonly what: string;
  readonly more?: string;
  /** A sentence about the change that may have caused it. */
  readonly change?: string;
  readonly logs: TopologyFault['logs'];
}

interface Reach {
  readonly cause: Cause;
  readonly vertices: Set<Vertex>;
  readonly affected: Set<Vertex>;
  /** It explains no present symptom. */
  readonly isPast?: boolean;
}

/** Alerts by the kind and name of their subject. */
type AlertIndex = ReadonlyMap<string, readonly Notice[]>;

const named = 3;
const slowCauses = ['instances-hanging', 'instances-slow', 'latency-high'];
const serviceSymptoms = ['errors-high', 'backend-down', 'latency-high', 'client-errors-high'];

/** The causes in words. The most severe come first, and among those the ones that affect most. */
export function faultsOf(snapshot: Snapshot, instances: Instances, diagnosis: Diagnosis): Fault[] {
  const alerts = new Map<string, Notice[]>();
  for (const alert of snapshot.alerts.filter(
    ({ code }) => code === 'node-unhealthy' || serviceSymptoms.includes(code),
  ))
    getOrAdd(alerts, `${alert.subject.kind}:${alert.subject.name}`, () => []).push(alert);
  const faults = reachOf(diagnosis, snapshot).map((reach) =>
    faultOf(describe(reach, snapshot, instances, alerts), reach, snapshot, instances),
  );
  const rank = ({ notice }: TopologyFault) => Number(notice.severity === 'critical');
  return faults.sort((a, b) => rank(b) - rank(a) || b.affected.length - a.affected.length);
}

function reachOf({ findings, lost }: Diagnosis, { releases, graph }: Snapshot): Reach[] {
  const all = new Map<string, Reach>();
  const add = (cause: Cause) =>
    getOrAdd(all, keyOf(cause), () => ({
      cause,
      vertices: new Set(cause.kind === 'nodes' ? [] : [cause.vertex]),
      affected: new Set<Vertex>(),
    }));
  for (const cause of lost) add(cause);
  for (const [vertex, { own }] of findings) for (const cause of own) add(cause).vertices.add(vertex);
  for (const [vertex, { inherited }] of findings)
    for (const { vertices, affected } of inherited.map(add)) if (!vertices.has(vertex)) affected.add(vertex);
  // A failed release stays a fault until its service changes again, also when it no longer explains anything.
  for (const { failure } of releases) {
    const vertex = graph.services.get(failure?.service ?? '');
    const cause = vertex && ({ kind: 'release', vertex } as const);
    if (cause && !all.has(keyOf(cause))) all.set(keyOf(cause), { ...add(cause), isPast: true });
  }
  return [...all.values()];
}

function faultOf(
  {
    what,
    more: reason = '',
    change,
    logs,
    actions = [],
    nodes = [],
    errorShare,
    remedy,
    ...draft
  }: Description,
  { vertices, affected: suffering, isPast }: Reach,
  snapshot: Snapshot,
  instances: Instances,
): Fault {
  const affected = [...suffering].reverse();
  const entries = affected.filter(({ kind }) => kind === 'entry');
  const visitors = visitorImpact(entries, slowCauses.includes(draft.code), instances, snapshot);
  // What visitors get already names their sites.
  const names = affected.filter(({ kind }) => kind !== 'entry' || !visitors).map(({ name }) => name);
  const effect = names.length > 0 && `It affects ${listed(names, named)}`;
  const more = [visitors?.text, reason, change, effect].filter(Boolean).join('. ');
  const notice = createNotice({
    severity: 'critical',
    ...draft,
    text: `${what}${draft.at ? `, since ${utcTime(draft.at)}` : ''}${more && `. ${more}`}`,
    parts: { what, more },
    actions: [logsAction(logs), ...actions],
  });
  const servicesIn = (all: Iterable<Vertex>) => [...all].flatMap(({ name, wiring }) => (wiring ? name : []));
  return {
    notice,
    vertices: [...vertices].map(({ id }) => id),
    affected: affected.map(({ id }) => id),
    logs,
    what,
    reason,
    services: servicesIn(vertices),
    nodes,
    affectedServices: servicesIn(affected),
    ...(visitors && { visitors }),
    ...(errorShare && { errorShare }),
    ...(remedy && { remedy }),
    explains: explainedBy(
      { notice, nodes },
      isPast ? suffering : vertices.union(suffering),
      snapshot,
      instances,
    ),
  };
}

function logsAction({ service = '', node = '', since }: TopologyFault['logs']): NoticeAction {
  const command = `shoal logs${service && ` --service ${service}`}${node && ` --node ${node}`}`;
  const link = logViewPath({ service, node, since: since ? new Date(since).toISOString() : '' });
  return { code: 'logs', text: 'See the logs', command, link };
}

function describe(reach: Reach, snapshot: Snapshot, instances: Instances, alerts: AlertIndex): Description {
  const { cause } = reach;
  if (cause.kind === 'nodes') return describeNodes(cause.nodes, reach, snapshot);
  const { vertex } = cause;
  const { name } = vertex;
  const all = [...(instances.get(vertex)?.values() ?? [])];
  const title = titleOf(vertex);
  const about = { subject: { kind: 'service', name }, logs: { service: name } } as const;
  switch (cause.kind) {
    case 'release':
      return describeRelease(name, all, releaseFor(snapshot.releases, name) as Release);
    case 'stopped': {
      const start = {
        code: 'service-start',
        text: 'Start it',
        command: `shoal service start ${name}`,
        link: `/services/${name}`,
      };
      const nodes = all.filter(({ state }) => state === 'stopped').map(({ node }) => node);
      const more = `An operator has stopped it on ${listed(nodes, named)}`;
      return {
        ...about,
        code: 'service-stopped',
        what: `${title} is stopped`,
        more,
        nodes,
        actions: [start],
      };
    }
    case 'missing':
      return {
        ...about,
        code: 'service-missing',
        what: `${title} runs on no node`,
        more: all[0]?.reason ?? '',
      };
    case 'no-primary':
      return { ...about, code: 'primary-missing', what: `${title} has no primary` };
    case 'interrupted':
      return {
        ...about,
        code: 'service-interrupted',
        severity: 'warning',
        what: `${title} was interrupted a moment ago`,
      };
    case 'alert': {
      const { text, parts = { what: text, more: '' }, actions, ...alert } = cause.alert;
      return {
        ...about,
        ...alert,
        code: alert.code as NoticeCode,
        what: parts.what,
        change: parts.more,
        actions: actions.filter(({ code }) => code !== 'see'),
      };
    }
    case 'instances': {
      const keys = [
        vertex.id,
        ...cause.instances.flatMap(({ node, seenBy, symptom }) =>
          symptom === 'unhealthy' ? `node:${node}` : `service:${seenBy}`,
        ),
      ];
      return describeInstances(
        vertex,
        cause.instances,
        all,
        [...new Set(keys)].flatMap((key) => alerts.get(key) ?? []),
        snapshot,
      );
    }
  }
}

function titleOf({ kind, name }: Vertex): string {
  return `${kind === 'database' ? 'Database' : 'Service'} ${name}`;
}

function describeNodes(names: readonly string[], { vertices }: Reach, { nodes }: Snapshot): Description {
  const [name = ''] = names;
  const { connected, address, lastSeenAt = null } = nodes.get(name) ?? {};
  const state = connected ? 'unreachable' : 'down';
  const services = listed([...vertices].map((vertex) => vertex.name).sort(), 5);
  const isOne = names.length === 1;
  const advice = `Other nodes get no answer from ${address}. If the host runs, check that address and the firewalls`;
  const isExpected = names.every((one) => nodes.get(one)?.drainAsked.includes('*'));
  return {
    code: `node-${state}`,
    severity: isExpected ? 'warning' : 'critical',
    subject: { kind: 'node', name },
    what: isOne ? `Node ${name} is ${state}` : `${names.length} nodes are ${state}: ${listed(names, named)}`,
    more: connected ? advice : services && `${isOne ? 'It' : 'They'} ran ${services}`,
    at: connected ? null : lastSeenAt,
    nodes: names,
    actions: [seeAction(`shoal node show ${name}`, `/nodes/${name}`)],
    // Its last lines can be older than the period that searches show by default.
    logs: { node: name, ...(lastSeenAt && !connected ? { since: Math.max(0, lastSeenAt - 600_000) } : {}) },
  };
}

const outcomes: Readonly<Record<Release['state'], string>> = {
  running: 'is failing',
  undoing: 'failed and is being rolled back',
  undone: 'failed and was rolled back',
  failed: 'failed',
};

function describeRelease(service: string, instances: readonly Instance[], release: Release): Description {
  const { revision, state, startedAt, failure, rollback } = release;
  const sick = instances.find(
    ({ symptom, rollout }) => symptom && symptom !== 'lost' && rollout !== 'pending',
  );
  const { node, message } = failure ?? { node: sick?.node, message: sick?.reason ?? '' };
  return {
    code: state === 'running' ? 'rollout-failing' : 'rollout-failed',
    severity: state === 'undone' ? 'warning' : 'critical',
    subject: { kind: 'rollout', name: String(revision) },
    what: `Revision ${revision} of ${service} ${outcomes[state]}`,
    more: [node === undefined ? message : `On ${node}: ${message}`, rollback].filter(Boolean).join('. '),
    at: startedAt,
    nodes: node === undefined ? [] : [node],
    actions: [seeAction(`shoal rollout show --revision ${revision}`, `/rollouts/${revision}`)],
    logs: { service, ...(node && { node }), since: startedAt },
  };
}

/** The most telling first. */
const predicates: readonly (readonly [Exclude<Symptom, 'lost'>, string])[] = [
  ['unhealthy', 'is unhealthy'],
  ['unreachable', "fails its load balancer's check"],
  ['errors', 'answers with errors'],
  ['hanging', "doesn't answer"],
  ['slow', 'is slow'],
];

function describeInstances(
  vertex: Vertex,
  sick: readonly Instance[],
  all: readonly Instance[],
  alerts: readonly Notice[],
  snapshot: Snapshot,
): Description {
  const [symptom = 'unhealthy', usual] =
    predicates.find(([kind]) => sick.some((one) => one.symptom === kind)) ?? [];
  const worst = sick.filter((one) => one.symptom === symptom);
  const { node = '', reason = '', seenBy = '', unreachableFor } = worst[0] ?? {};
  const predicate = unreachableFor ? `is unreachable for ${unreachableFor}` : usual;
  const nodes = listed(
    worst.map((one) => one.node),
    named,
  );
  const where = worst.length === all.length && all.length > 1 ? 'all its nodes' : nodes;
  const isOutside = vertex.kind === 'external';
  const service = isOutside ? seenBy : vertex.name;
  const times = alerts.flatMap(({ at }) => at ?? []);
  const change =
    symptom === 'errors'
      ? alerts.find(({ actions }) => actions.some(({ code }) => code === 'revision-diff'))
      : undefined;
  const lead = isOutside ? undefined : leadFor(service, sick, all, snapshot);
  return {
    code: `instances-${symptom}`,
    severity: symptom === 'slow' ? 'warning' : 'critical',
    subject: { kind: 'service', name: service },
    what: isOutside
      ? `Outside backend ${nodes} of ${service} ${predicate}`
      : `${titleOf(vertex)} ${predicate} on ${where}`,
    more: [`On ${node}: ${reason}`, lead?.text].filter(Boolean).join('. '),
    change: change?.parts?.more ?? '',
    nodes: isOutside ? [] : sick.map((one) => one.node),
    errorShare: Math.max(0, ...sick.map(({ errorShare = 0 }) => errorShare)),
    ...(lead && { remedy: lead.remedy }),
    at: times.length === 0 ? null : Math.min(...times),
    actions: change?.actions.filter(({ code }) => code === 'revision-diff') ?? [],
    logs: { service, ...(worst.length === 1 && !isOutside && { node }) },
  };
}
