import {
  type DataBackupView,
  type DrillView,
  drillAction,
  getOrAdd,
  isRolloutEnded,
  type Logger,
  meantOrKnown,
  type Notice,
  type OperationInput,
  ShoalError,
} from '@shoal/common';
import { drillWords } from '@shoal/common/words';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { listJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { StatStorage } from '../../observe/telemetry/storage.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import type { Backups } from '../backup/backups.js';
import { dataBackups } from '../backup/data-backups.js';
import { type DrillRecord, drillNotices, isDue, withResult } from './schedule.js';
import { drillService, type ServiceDrillDeps } from './service-drill.js';
import type { DrillSettings } from './settings.js';

export const drillsPrefix = 'drills/';

export interface DrillsDeps extends ServiceDrillDeps {
  readonly config: { readonly drills: DrillSettings };
  readonly rollouts: Pick<Rollouts, 'versions' | 'current'>;
  readonly backups: Pick<Backups, 'drill' | 'view'>;
  readonly store: Store;
  readonly stats: Pick<StatStorage, 'latest'>;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  readonly now: () => number;
}

/** A service's name, or null for the controller. */
type Owner = string | null;

const checkEveryMs = 30_000;
const keyOf = (owner: Owner): string => `${drillsPrefix}${owner ?? '(controller)'}`;

/** Proves backups by restoring them, one at a time, on schedule and on request. */
export class Drills {
  readonly #deps: DrillsDeps;
  readonly #stopping = new AbortController();
  readonly #records = new Map<Owner, DrillRecord>();
  readonly #seenAt = new Map<Owner, number>();
  readonly #queued = new Set<Owner>();
  #running: Owner | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: DrillsDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { store, logger } = this.#deps;
    for (const record of await listJson<DrillRecord>(store, drillsPrefix))
      this.#records.set(record.service, record);
    this.#timer = setInterval(
      () => this.runIfDue().catch((err: unknown) => logger.error({ err }, 'drills not checked')),
      checkEveryMs,
    );
  }

  /** Doesn't wait for a drill, which can take hours. Its copies end by themselves. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopping.abort();
  }

  views(): DrillView[] {
    return [...new Set([...this.#records.keys(), ...this.#queued])].map((owner) => this.#view(owner));
  }

  notices(): Notice[] {
    const { config, now } = this.#deps;
    return drillNotices([...this.#records.values()], config.drills.everyMs, now());
  }

  /** Queues drills. @throws ShoalError `service-unknown`, `permission_denied` */
  request(
    { services, controller = !services }: OperationInput<'backup.drill'>,
    scope?: ResolvedScope,
  ): DrillView[] {
    if (scope && (controller || !services)) throw outsideScope(scope.caller, 'the whole cluster');
    for (const service of services ?? []) scope?.check({ service });
    const known = this.#services().map(({ service }) => service);
    const unknown = services?.find((service) => !known.includes(service));
    if (unknown !== undefined)
      throw new ShoalError(
        'service-unknown',
        `No service "${unknown}" has backups to restore${meantOrKnown(unknown, known)}`,
        {
          hint: 'List them: shoal backup status',
        },
      );
    const owners = [...(controller ? [null] : []), ...new Set(services ?? known)];
    for (const owner of owners) this.#queued.add(owner);
    void this.#work();
    return owners.map((owner) => this.#view(owner));
  }

  /** Starts a scheduled drill, unless the cluster is changing. */
  async runIfDue(): Promise<void> {
    const { config, rollouts, backups, dataCopies, store, isPaused, now } = this.#deps;
    if (isPaused() || this.#queued.size > 0 || rollouts.current.some(({ status }) => !isRolloutEnded(status)))
      return;
    const { destination, lastGoodAt } = backups.view();
    const data = this.#dataBackups();
    const unmanaged = new Set(data.flatMap(({ service, state }) => (state === 'unmanaged' ? service : [])));
    const all = [
      ...(destination === null ? [] : [{ service: null, lastAt: lastGoodAt }]),
      ...this.#services(data),
    ];
    for (const owner of this.#records.keys()) {
      const isGone =
        owner === null
          ? destination === null
          : !dataCopies.action(owner, drillAction) || unmanaged.has(owner);
      if (!isGone) continue;
      await store.transact({ writes: [{ type: 'delete', key: keyOf(owner) }] });
      this.#records.delete(owner);
    }
    const { everyMs } = config.drills;
    if (everyMs === null) return;
    const [due] = all.filter(
      ({ service, lastAt }) =>
        lastAt !== null &&
        isDue(this.#records.get(service), getOrAdd(this.#seenAt, service, now), everyMs, now()),
    );
    if (due === undefined) return;
    this.#queued.add(due.service);
    await this.#work();
    if (!this.#stopping.signal.aborted) await this.runIfDue();
  }

  #dataBackups(): DataBackupView[] {
    const { rollouts, nodes, stats, now } = this.#deps;
    const content = rollouts.versions.goodContent;
    return content ? dataBackups(content, nodes.views(), stats.latest(), now()) : [];
  }

  /** The services whose backups can be restored into a copy. */
  #services(all: readonly DataBackupView[] = this.#dataBackups()): DataBackupView[] {
    const { dataCopies } = this.#deps;
    return all.filter(
      ({ service, state }) => state !== 'unmanaged' && dataCopies.action(service, drillAction),
    );
  }

  #view(service: Owner): DrillView {
    const { last, verdict } = this.#records.get(service) ?? {};
    const state = this.#running === service ? 'running' : this.#queued.has(service) ? 'queued' : 'idle';
    return { service, state, ...(last && { last }), ...(verdict && { verdict }) };
  }

  async #work(): Promise<void> {
    if (this.#running !== undefined) return;
    for (const owner of this.#queued) {
      if (this.#stopping.signal.aborted) break;
      this.#running = owner;
      await this.#drill(owner).catch((err: unknown) =>
        this.#deps.logger.warn({ err, owner }, 'drill not recorded'),
      );
      this.#queued.delete(owner);
    }
    this.#running = undefined;
  }

  async #drill(owner: Owner): Promise<void> {
    const { backups, store, timeline, now } = this.#deps;
    const { signal } = this.#stopping;
    const result =
      owner === null
        ? { ...(await backups.drill()), applications: [] }
        : await drillService(owner, this.#deps, signal);
    if (signal.aborted) return;
    const record = withResult(owner, this.#records.get(owner), { ...result, at: now() });
    this.#records.set(owner, record);
    if (result.outcome !== 'not-tried')
      timeline.add({
        kind: 'backup',
        text: `Restore drill of ${owner ?? 'the controller'}: ${drillWords(record.last)}`,
        ...(owner !== null && { service: owner }),
        ...(result.outcome !== 'restored' && { severity: 'warning' }),
      });
    await store.transact({ writes: [putJson(keyOf(owner), record)] });
  }
}
