import {
  createNotice,
  type IncidentView,
  type Logger,
  messageOf,
  type Notice,
  type ReceiverTestView,
  ShoalError,
  type SilenceTarget,
} from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { Store } from '../../base/store/store.js';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import { withoutFailureDrains } from '../../fleet/nodes/failure-drains.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { AlertCodes, Condition, Incident } from '../../records/feature/condition.js';
import type { Causes, Fault } from '../causes/causes.js';
import type { RecentTraffic, StatStorage, TrafficStorage } from '../telemetry/storage.js';
import type { Watcher } from '../watch/watcher.js';
import { alertNotice, sentNotice } from './alert-notice.js';
import { type AlertState, AlertStore } from './alert-store.js';
import { allConditions } from './conditions/all-conditions.js';
import { badChange } from './conditions/bad-change.js';
import {
  type Balancing,
  logRoundMs,
  type QuietLog,
  silentLogs,
  trackLogs,
} from './conditions/silent-logs.js';
import { latencyLimit } from './conditions/slow-requests.js';
import { type Message, notifiedAfter } from './delivery/next-message.js';
import { Notifier } from './delivery/notifier.js';
import type { AlertMessage, Receiver } from './delivery/receiver.js';
import type { Facts } from './facts.js';
import { mergeConditions, nextNoticeConditions } from './grave-notices.js';
import type { Evidence } from './incidents/course.js';
import { EvidenceSearch } from './incidents/evidence-search.js';
import { incidentList, nextPast } from './incidents/incident-list.js';
import { symptomCodes, withIncidents } from './incidents/with-incidents.js';
import { receiverNotice } from './receiver-notice.js';
import { recentRevision, recentRollouts } from './recent-revision.js';
import type { AlertSettings } from './settings.js';
import { type AlertTimeline, alertEvents } from './timeline.js';
import { type Alert, idOf, isActive, isCurrent, trackAlerts } from './track-alerts.js';
import { Trends } from './trends.js';

/** Periods in which failed requests are counted, ms. Nodes send their counts every ten seconds. */
const periodsMs = [10_000, 30_000];
/** The period in which slow nodes and backends are found, ms. */
const latencyMs = 30_000;
const defaultIntervalMs = 2_000;
/** The status costs more than a check, and its notices change slowly. */
const checksPerStatus = 5;
const switchoverSymptoms: readonly Alert['code'][] = [
  'errors-high',
  'latency-high',
  'backend-down',
  'node-unhealthy',
];

export interface AlertsDeps {
  readonly settings: AlertSettings;
  readonly receivers: readonly Receiver[];
  readonly cluster: { readonly name: string };
  /** Address of the console, without a slash at the end. */
  readonly console: () => string;
  readonly traffic: Pick<TrafficStorage, 'recent' | 'recentErrors' | 'recentLinkErrors' | 'query'>;
  readonly stats: Pick<StatStorage, 'latest'>;
  readonly nodes: Pick<Nodes, 'views' | 'showFailing'>;
  /** Without causes, each symptom is sent by itself. */
  readonly causes: () => Promise<Causes>;
  /** Looks up what happened around the beginning of an incident. */
  readonly findEvidence: (incident: Incident, since: number) => Promise<Evidence>;
  /** Default: all drains were requested by operators. */
  readonly drains?: Pick<DrainRequests, 'all'>;
  readonly alertCodes: AlertCodes;
  /** What the features find wrong. */
  readonly conditions: () => Promise<readonly Condition[]>;
  /** The notices of the status, without those of alerts. */
  readonly statusNotices: () => Promise<readonly Notice[]>;
  /** What load balancers did with this traffic. Default: there are none. */
  readonly balancing?: (traffic: readonly RecentTraffic[]) => Promise<Balancing | undefined>;
  readonly rollouts: Pick<Rollouts, 'list'> & Partial<Pick<Rollouts, 'current'>>;
  readonly watcher?: Pick<Watcher, 'switchover' | 'harmfulRelease'>;
  readonly store: Store;
  /** Default: none. */
  readonly silences?: () => readonly SilenceTarget[];
  /** While true, nothing is checked or sent. Default: never. */
  readonly isMuted?: () => boolean;
  readonly timeline?: AlertTimeline;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
  /** Pause between two checks, ms. Default: 2000; for tests. */
  readonly intervalMs?: number;
}

/** Finds alerts in the latest measurements and in the notices of the status, and sends them to the receivers. */
export class Alerts {
  #deps: AlertsDeps;
  #trends: Trends;
  readonly #file: AlertStore;
  #notifiers: readonly Notifier[] = [];
  #alerts: readonly Alert[] = [];
  #past: readonly Alert[] = [];
  readonly #evidence: EvidenceSearch;
  #checkedAt = 0;
  #checks = 0;
  #hasFaults = false;
  #ofNotices: readonly Condition[] = [];
  #backendServices: ReadonlyMap<string, string> = new Map();
  #logs: { readonly at: number; readonly quiet: readonly QuietLog[] } = { at: 0, quiet: [] };
  #timer: ReturnType<typeof setInterval> | undefined;
  #checking: Promise<void> | undefined;

  constructor(deps: AlertsDeps) {
    this.#deps = deps;
    this.#trends = new Trends({ ...deps, ...deps.settings });
    this.#file = new AlertStore(deps.store, deps.logger);
    this.#evidence = new EvidenceSearch(deps.findEvidence, deps.logger);
  }

  /** Continues with the stored alerts. */
  async start(): Promise<void> {
    const { now, intervalMs = defaultIntervalMs } = this.#deps;
    const { alerts, past = [], told } = await this.#file.read(now());
    this.#past = past;
    this.#alerts = alerts;
    this.#notifiers = this.#createNotifiers(told);
    this.#timer = setInterval(() => {
      if (this.#deps.isMuted?.()) return;
      this.#checking ??= this.#check().finally(() => {
        this.#checking = undefined;
      });
    }, intervalMs);
  }

  /** Continues with other settings. Receivers that stay aren't sent the same alerts again. */
  async configure(change: Pick<AlertsDeps, 'settings' | 'receivers' | 'console'>): Promise<void> {
    await Promise.all(this.#notifiers.map((notifier) => notifier.stop()));
    const former = this.#trends;
    this.#deps = { ...this.#deps, ...change };
    this.#trends = new Trends({ ...this.#deps, ...change.settings });
    this.#notifiers = this.#createNotifiers(this.#told());
    await former.idle();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#checking;
    await this.#trends.idle();
    await this.#evidence.idle();
    await Promise.all(this.#notifiers.map((notifier) => notifier.stop()));
    await this.#file.idle();
  }

  /** Above these, too many requests fail. */
  get limits(): Pick<AlertSettings, 'errorRate' | 'minRequests'> {
    return this.#deps.settings;
  }

  /** The instances and backends that are behind the current alerts about latency. */
  slowTraffic(): readonly RecentTraffic[] {
    const { traffic, settings } = this.#deps;
    return this.#alerts
      .filter(
        (alert) =>
          alert.code === 'latency-high' && !alert.isOnlyIncident && isCurrent(alert, this.#checkedAt),
      )
      .flatMap(({ subject, usual = 0 }) =>
        traffic
          .recent(latencyMs, subject.name)
          .filter(({ figures }) => (figures.p95 ?? 0) > latencyLimit(usual, settings)),
      );
  }

  /**
   * What is measured now, critical alerts first, and receivers that fail.
   * @param isShown which alerts. Default: those that weren't made from a notice, which its feature shows.
   */
  notices(isShown = (alert: Alert): boolean => alert.notice === undefined): readonly Notice[] {
    const shown = this.#alerts
      .filter((alert) => isActive(alert) && !alert.isOnlyIncident && isShown(alert))
      .filter((alert) => isCurrent(alert, this.#checkedAt))
      .map((alert) => alertNotice(alert, this.#deps.alertCodes));
    const isCritical = ({ severity }: Notice) => severity === 'critical';
    return [
      ...shown.filter(isCritical),
      ...shown.filter((notice) => !isCritical(notice)),
      ...this.#notifiers.flatMap(receiverNotice),
    ];
  }

  /** The current alerts as receivers get them, including silenced ones. */
  sent(): Notice[] {
    const current = this.#alerts.filter((alert) => isActive(alert) && isCurrent(alert, this.#checkedAt));
    return [
      ...current
        .filter((alert) => !alert.isConsequence)
        .map((alert) => sentNotice(alert, this.#deps.alertCodes)),
      ...this.#notifiers.flatMap(receiverNotice),
    ];
  }

  /** Those that last come first. */
  incidents(scope?: ResolvedScope): IncidentView[] {
    return incidentList([...this.#past, ...this.#alerts], this.#checkedAt, scope);
  }

  /**
   * Sends a test message to all receivers.
   *
   * @throws ShoalError `failed_precondition` without receivers
   */
  async test(): Promise<readonly ReceiverTestView[]> {
    if (this.#notifiers.length === 0) {
      throw new ShoalError('alert-receivers-none', 'No receivers of alerts are configured', {
        hint: 'Add one in the console, with shoal settings set alerts, or in controller.yaml (alerts.receivers)',
      });
    }
    const { cluster, console, now } = this.#deps;
    const notice = createNotice({
      code: 'test',
      severity: 'info',
      subject: { kind: 'controller', name: '' },
      text: 'This is a test. Alerts of this cluster are sent here',
    });
    const message = {
      cluster: cluster.name,
      console: console(),
      alerts: [{ ...notice, at: now(), endedAt: null }],
    };
    return Promise.all(
      this.#notifiers.map(async (notifier) => {
        const error = await notifier.test(message).then(() => null, messageOf);
        return { receiver: notifier.name, error };
      }),
    );
  }

  async #check(): Promise<void> {
    const { settings, logger } = this.#deps;
    try {
      const found = await this.#deps.conditions();
      const isThorough = this.#checks++ % checksPerStatus === 0;
      if (isThorough) await this.#readStatus();
      const facts = this.#measure();
      const active = this.#alerts.filter(isActive);
      const measured = [
        ...found,
        ...(this.#deps.rollouts.current ?? []).flatMap((one) => badChange(one, facts.now)),
        ...allConditions(
          facts,
          settings,
          active.filter(({ isOnlyIncident }) => !isOnlyIncident),
        ),
        ...silentLogs(await this.#quietLogs(facts)),
      ];
      const symptoms = mergeConditions(measured, this.#ofNotices);
      const isTroubled = symptoms.some(({ code }) => symptomCodes.includes(code)) || this.#hasFaults;
      const conditions = withIncidents(
        symptoms,
        isThorough || isTroubled ? await this.#findFaults() : [],
        active,
      );
      const before = this.#alerts;
      const after = trackAlerts(before, conditions, {
        now: facts.now,
        afterMs: settings.afterMs,
        silences: this.#deps.silences?.() ?? [],
      });
      const explained = await Promise.all(
        (await this.#withRevisions(before, after)).map((alert) => this.#withLikelyCause(alert, facts)),
      );
      this.#alerts = this.#evidence.update(explained, facts.now);
      this.#past = nextPast(this.#past, before, this.#alerts);
      this.#checkedAt = facts.now;
      this.#record(before);
      for (const notifier of this.#notifiers) notifier.deliver(this.#alertsFor(notifier));
      this.#save();
    } catch (thrown) {
      logger.error({ err: thrown }, 'alerts not checked');
    }
  }

  async #findFaults(): Promise<readonly Fault[]> {
    const { faults, failing } = await this.#deps.causes();
    this.#deps.nodes.showFailing(failing);
    // A release that was rolled back stays a fault for days.
    this.#hasFaults = faults.some(({ notice, visitors }) => notice.severity === 'critical' || visitors);
    return faults;
  }

  async #readStatus(): Promise<void> {
    this.#ofNotices = nextNoticeConditions(this.#ofNotices, await this.#deps.statusNotices());
  }

  /** An alert that a receiver knows stays with it until it is resolved, even if it has become a warning. */
  #alertsFor({ isOnlyCritical, told }: Notifier): readonly Alert[] {
    if (!isOnlyCritical) return this.#alerts;
    return this.#alerts.filter(
      (alert) => idOf(alert) in told || sentNotice(alert, this.#deps.alertCodes).severity === 'critical',
    );
  }

  #measure(): Facts {
    const { traffic, stats, nodes, now } = this.#deps;
    return {
      now: now(),
      nodes: withoutFailureDrains(nodes.views(), this.#deps.drains?.all() ?? []),
      traffic: traffic.recentErrors(periodsMs),
      links: traffic.recentLinkErrors(periodsMs),
      ...this.#trends.at(now()),
      recentOf: (service) => traffic.recent(latencyMs, service),
      backendServices: this.#backendServices,
      samples: stats.latest(),
    };
  }

  async #quietLogs({ now, samples }: Facts): Promise<readonly QuietLog[]> {
    if (Math.abs(now - this.#logs.at) < logRoundMs) return this.#logs.quiet;
    const { traffic: storage, balancing, settings } = this.#deps;
    // If this round fails, the next checks still find the other alerts.
    this.#logs = { ...this.#logs, at: now };
    const traffic = storage.recent(logRoundMs);
    const { backends = [], balancers = new Map() } = (await balancing?.(traffic)) ?? {};
    this.#backendServices = new Map(backends.map(({ address, services }) => [address, services.join()]));
    const round = { now, samples, traffic, backends, balancers };
    this.#logs = { at: now, quiet: trackLogs(this.#logs.quiet, round, settings.minRequests) };
    return this.#logs.quiet;
  }

  /** Adds the revision that may have caused a new alert, or the return of one. */
  async #withRevisions(before: readonly Alert[], after: readonly Alert[]): Promise<readonly Alert[]> {
    const known = new Map(before.map((alert) => [idOf(alert), alert]));
    const begins = (alert: Alert): boolean => {
      const old = known.get(idOf(alert));
      return old === undefined || (alert.seenAt > old.seenAt && !isCurrent(old, this.#checkedAt));
    };
    if (!after.some(begins)) return after;
    const rollouts = await this.#deps.rollouts.list(recentRollouts).catch((thrown: unknown) => {
      this.#deps.logger.warn({ err: thrown }, 'rollouts not read');
      return [];
    });
    return after.map((alert) =>
      begins(alert)
        ? {
            ...alert,
            revision: recentRevision(rollouts, { ...alert, since: alert.seenAt }) ?? alert.revision,
          }
        : alert,
    );
  }

  /** Asked at each check, because requests fail before a failover or a harmful release is known. */
  async #withLikelyCause(alert: Alert, { nodes, now }: Facts): Promise<Alert> {
    if (!isActive(alert) || !switchoverSymptoms.includes(alert.code)) return alert;
    const { kind, name } = alert.subject;
    const onNode = kind === 'node' ? nodes.find((node) => node.name === name)?.services : undefined;
    const service = onNode?.find(({ health }) => health === 'unhealthy')?.service ?? name;
    const switchover = await this.#deps.watcher?.switchover(service, alert.since).catch(() => undefined);
    // A release no longer explains a problem that has outlasted it.
    const release =
      this.#deps.watcher?.harmfulRelease(service) ?? (alert.seenAt < now ? alert.release : undefined);
    return { ...alert, ...((release ?? alert.release) && { release }), ...(switchover && { switchover }) };
  }

  /** Adds alerts that began or ended to the log and the timeline. */
  #record(before: readonly Alert[]): void {
    const { timeline, logger } = this.#deps;
    for (const event of alertEvents(before, this.#alerts, this.#deps.alertCodes)) {
      const { kind, node, service, text } = event;
      logger[kind === 'alert' ? 'warn' : 'info']({ node, service }, `${kind}: ${text}`);
      timeline?.add(event);
    }
  }

  #compose({ active, resolved }: Message): AlertMessage {
    const alerts = [...active, ...resolved].map((alert) => {
      const endedAt = isActive(alert) ? null : alert.seenAt;
      return { ...sentNotice(alert, this.#deps.alertCodes), at: alert.since, endedAt };
    });
    return { cluster: this.#deps.cluster.name, console: this.#deps.console(), alerts };
  }

  #save(): void {
    this.#file.write({ alerts: this.#alerts, past: this.#past, told: this.#told() });
  }

  #told(): AlertState['told'] {
    return Object.fromEntries(this.#notifiers.map((notifier) => [notifier.name, notifier.told]));
  }

  #createNotifiers(told: AlertState['told']): Notifier[] {
    const { settings, receivers, logger, now } = this.#deps;
    // A new receiver has no use for what ended before it existed.
    const ended = { active: [], resolved: this.#alerts.filter((alert) => !isActive(alert)) };
    return receivers.map(
      (receiver) =>
        new Notifier({
          receiver,
          told: told[receiver.name] ?? notifiedAfter({}, ended, this.#alerts, now()),
          afterMs: settings.afterMs,
          repeatMs: settings.repeatMs,
          compose: (message) => this.#compose(message),
          onTold: () => this.#save(),
          logger,
          now,
        }),
    );
  }
}
