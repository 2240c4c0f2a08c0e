import {
  createNotice,
  type Logger,
  messageOf,
  type Notice,
  type ReceiverTestView,
  ShoalError,
} from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import { withoutFailureDrains } from '../../fleet/nodes/failure-drains.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Condition } from '../../records/feature/condition.js';
import type { RecentTraffic, StatStorage, TrafficStorage } from '../telemetry/storage.js';
import type { Watcher } from '../watch/watcher.js';
import { alertNotice } from './alert-notice.js';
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
import { Courier } from './delivery/courier.js';
import type { Message } from './delivery/next-message.js';
import type { AlertMessage, Receiver } from './delivery/receiver.js';
import type { Facts } from './facts.js';
import { receiverNotice } from './receiver-notice.js';
import { recentRevision } from './recent-revision.js';
import type { AlertSettings } from './settings.js';
import { type AlertTimeline, alertEvents } from './timeline.js';
import { type Alert, idOf, isActive, isCurrent, trackAlerts } from './track-alerts.js';
import { Trends } from './trends.js';

/** Periods in which failed requests are counted, ms. Nodes send their counts every ten seconds. */
const periodsMs = [10_000, 30_000];
/** The period in which slow nodes and backends are found, ms. */
const latencyMs = 30_000;
const defaultIntervalMs = 2_000;
/** Newest rollouts that are considered as the cause of an alert. */
const recentRollouts = 5;
const switchoverSymptoms: readonly Alert['code'][] = [
  'errors-high',
  'latency-high',
  'backend-down',
  'node-unhealthy',
];

export interface AlertsComponents {
  readonly settings: AlertSettings;
  readonly receivers: readonly Receiver[];
  readonly cluster: { readonly name: string };
  /** Address of the console, without a slash at the end. */
  readonly console: () => string;
  readonly traffic: Pick<TrafficStorage, 'recent' | 'recentErrors' | 'query'>;
  readonly stats: Pick<StatStorage, 'latest'>;
  readonly nodes: Pick<Nodes, 'views'>;
  /** Default: all drains were requested by operators. */
  readonly drains?: Pick<DrainRequests, 'all'>;
  /** What the features find wrong. */
  readonly conditions: () => Promise<readonly Condition[]>;
  /** What load balancers did with this traffic. Default: there are none. */
  readonly balancing?: (traffic: readonly RecentTraffic[]) => Promise<Balancing | undefined>;
  readonly rollouts: Pick<Rollouts, 'list'> & Partial<Pick<Rollouts, 'newest'>>;
  readonly watcher?: Pick<Watcher, 'switchover'>;
  readonly store: Store;
  /** While true, nothing is checked or sent. Default: never. */
  readonly isMuted?: () => boolean;
  readonly timeline?: AlertTimeline;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
  /** Pause between two checks, ms. Default: 2000; for tests. */
  readonly intervalMs?: number;
}

/** Finds alerts in the latest measurements, and sends them to the receivers. */
export class Alerts {
  #parts: AlertsComponents;
  #trends: Trends;
  readonly #file: AlertStore;
  #couriers: readonly Courier[] = [];
  #alerts: readonly Alert[] = [];
  #checkedAt = 0;
  #logs: { readonly at: number; readonly quiet: readonly QuietLog[] } = { at: 0, quiet: [] };
  #timer: ReturnType<typeof setInterval> | undefined;
  #checking: Promise<void> | undefined;

  constructor(parts: AlertsComponents) {
    this.#parts = parts;
    this.#trends = new Trends({ ...parts, minRequests: parts.settings.minRequests });
    this.#file = new AlertStore(parts.store, parts.logger);
  }

  /** Continues with the stored alerts. */
  async start(): Promise<void> {
    const { now, intervalMs = defaultIntervalMs } = this.#parts;
    const { alerts, told } = await this.#file.read(now());
    this.#alerts = alerts;
    this.#couriers = this.#createCouriers(told);
    this.#timer = setInterval(() => {
      if (this.#parts.isMuted?.()) return;
      this.#checking ??= this.#check().finally(() => {
        this.#checking = undefined;
      });
    }, intervalMs);
  }

  /** Continues with other settings. Receivers that stay aren't sent the same alerts again. */
  async configure(change: Pick<AlertsComponents, 'settings' | 'receivers' | 'console'>): Promise<void> {
    await Promise.all(this.#couriers.map((courier) => courier.stop()));
    const former = this.#trends;
    this.#parts = { ...this.#parts, ...change };
    this.#trends = new Trends({ ...this.#parts, minRequests: change.settings.minRequests });
    this.#couriers = this.#createCouriers(this.#told());
    await former.idle();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#checking;
    await this.#trends.idle();
    await Promise.all(this.#couriers.map((courier) => courier.stop()));
    await this.#file.idle();
  }

  /** Current alerts, critical ones first, and receivers that fail. `isShown`: which alerts; default: all. */
  notices(isShown: (alert: Alert) => boolean = () => true): readonly Notice[] {
    const shown = this.#alerts
      .filter((alert) => isActive(alert) && !alert.isConsequence && isShown(alert))
      .filter((alert) => isCurrent(alert, this.#checkedAt))
      .map(alertNotice);
    const isCritical = ({ severity }: Notice) => severity === 'critical';
    return [
      ...shown.filter(isCritical),
      ...shown.filter((notice) => !isCritical(notice)),
      ...this.#couriers.flatMap(receiverNotice),
    ];
  }

  /**
   * Sends a test message to all receivers.
   *
   * @throws ShoalError `failed_precondition` without receivers
   */
  async test(): Promise<readonly ReceiverTestView[]> {
    if (this.#couriers.length === 0) {
      throw new ShoalError('alert-receivers-none', 'No receivers of alerts are configured', {
        hint: 'Add one in the console, with shoal settings set alerts, or in controller.yaml (alerts.receivers)',
      });
    }
    const { cluster, console, now } = this.#parts;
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
      this.#couriers.map(async (courier) => {
        const error = await courier.test(message).then(() => null, messageOf);
        return { receiver: courier.name, error };
      }),
    );
  }

  async #check(): Promise<void> {
    const { settings, logger } = this.#parts;
    try {
      const found = await this.#parts.conditions();
      const facts = this.#measure();
      const conditions = [
        ...found,
        ...badChange(this.#parts.rollouts.newest, facts.now),
        ...allConditions(facts, settings, this.#alerts.filter(isActive)),
        ...silentLogs(await this.#quietLogs(facts)),
      ];
      const before = this.#alerts;
      const after = trackAlerts(before, conditions, { now: facts.now, afterMs: settings.afterMs });
      this.#alerts = await Promise.all(
        (await this.#withRevisions(before, after)).map((alert) => this.#withSwitchover(alert, facts)),
      );
      this.#checkedAt = facts.now;
      this.#record(before);
      for (const courier of this.#couriers) courier.deliver(this.#alerts);
      this.#save();
    } catch (thrown) {
      logger.error({ err: thrown }, 'alerts not checked');
    }
  }

  #measure(): Facts {
    const { traffic, stats, nodes, now } = this.#parts;
    return {
      now: now(),
      nodes: withoutFailureDrains(nodes.views(), this.#parts.drains?.all() ?? []),
      traffic: traffic.recentErrors(periodsMs),
      ...this.#trends.at(now()),
      recentOf: (service) => traffic.recent(latencyMs, service),
      samples: stats.latest(),
    };
  }

  async #quietLogs({ now, samples }: Facts): Promise<readonly QuietLog[]> {
    if (Math.abs(now - this.#logs.at) < logRoundMs) return this.#logs.quiet;
    const { traffic: storage, balancing, settings } = this.#parts;
    // If this round fails, the next checks still find the other alerts.
    this.#logs = { ...this.#logs, at: now };
    const traffic = storage.recent(logRoundMs);
    const { backends = [], balancers = new Map() } = (await balancing?.(traffic)) ?? {};
    const round = { now, samples, traffic, backends, balancers };
    this.#logs = { at: now, quiet: trackLogs(this.#logs.quiet, round, settings.minRequests) };
    return this.#logs.quiet;
  }

  /** Adds the revision that may have caused a new alert. */
  async #withRevisions(before: readonly Alert[], after: readonly Alert[]): Promise<readonly Alert[]> {
    const known = new Set(before.map(idOf));
    if (after.every((alert) => known.has(idOf(alert)))) return after;
    const rollouts = await this.#parts.rollouts.list(recentRollouts).catch((thrown: unknown) => {
      this.#parts.logger.warn({ err: thrown }, 'rollouts not read');
      return [];
    });
    return after.map((alert) =>
      known.has(idOf(alert)) ? alert : { ...alert, revision: recentRevision(rollouts, alert) },
    );
  }

  /** Asked at each check, because requests fail before a failover is known. */
  async #withSwitchover(alert: Alert, { nodes }: Facts): Promise<Alert> {
    if (!isActive(alert) || !switchoverSymptoms.includes(alert.code)) return alert;
    const { kind, name } = alert.subject;
    const onNode = kind === 'node' ? nodes.find((node) => node.name === name)?.services : undefined;
    const service = onNode?.find(({ health }) => health === 'unhealthy')?.service ?? name;
    const switchover = await this.#parts.watcher?.switchover(service, alert.since).catch(() => undefined);
    return switchover === undefined ? alert : { ...alert, switchover };
  }

  /** Adds alerts that began or ended to the log and the timeline. */
  #record(before: readonly Alert[]): void {
    const { timeline, logger } = this.#parts;
    for (const event of alertEvents(before, this.#alerts)) {
      const { kind, node, service, text } = event;
      logger[kind === 'alert' ? 'warn' : 'info']({ node, service }, `${kind}: ${text}`);
      timeline?.add(event);
    }
  }

  #compose({ active, resolved }: Message): AlertMessage {
    const alerts = [...active, ...resolved].map((alert) => {
      return { ...alertNotice(alert), at: alert.since, endedAt: alert.endedAt };
    });
    return { cluster: this.#parts.cluster.name, console: this.#parts.console(), alerts };
  }

  #save(): void {
    this.#file.write({ alerts: this.#alerts, told: this.#told() });
  }

  #told(): AlertState['told'] {
    return Object.fromEntries(this.#couriers.map((courier) => [courier.name, courier.told]));
  }

  #createCouriers(told: AlertState['told']): Courier[] {
    const { settings, receivers, logger, now } = this.#parts;
    return receivers.map(
      (receiver) =>
        new Courier({
          receiver,
          told: told[receiver.name] ?? {},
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
