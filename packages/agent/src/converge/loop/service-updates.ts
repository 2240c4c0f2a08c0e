import { isDeepStrictEqual } from 'node:util';
import { Backoff, type BackoffLimits, hasCode, type Logger } from '@shoal/common';
import { mergePorts } from '../../membership/offline-backends.js';
import type { Attempts } from '../attempt/attempts.js';
import { fitsInPlace, isDisruptive } from '../attempt/disruptive-steps.js';
import type { Trigger } from '../attempt/triggers.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import { neverSuperseded } from '../context/signals.js';
import { guardsOf } from '../drain/guards.js';
import { checkedPorts } from '../drain/standby.js';
import type { TemplateFacts } from '../model/facts.js';
import type { Outcome } from '../model/outcome.js';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import { hasNewPrimary, isInForce } from '../model/state.js';
import type { CallProxies } from '../proxy/call-proxies.js';
import type { Rendering } from '../render/host-rendering.js';
import type { RenderingCache } from '../render/rendering-cache.js';
import { notifyingFiles } from '../steps/service-action.js';
import type { ServiceWorker } from '../workers/service-worker.js';
import type { Workers } from '../workers/workers.js';
import { FactsSchedule } from './facts-schedule.js';
import { RestartScheduler } from './restart-scheduler.js';

export interface ServiceUpdatesOptions {
  readonly host: HostAccess;
  readonly workers: Workers;
  readonly attempts: Pick<Attempts, 'begin' | 'join' | 'appliesRevision' | 'isInRevision'>;
  readonly renderings: RenderingCache;
  readonly supply: Pick<NodeSupply, 'services'>;
  readonly calls: Pick<CallProxies, 'ports'>;
  readonly facts: () => TemplateFacts;
  readonly logger: Logger;
  readonly listener: Pick<ConvergeListener, 'backendPorts'>;
  /** How long to collect changed facts, in milliseconds. */
  readonly factsDelayMs: number;
  readonly retry?: BackoffLimits | undefined;
  /** Called after each look at the facts. */
  readonly looked: () => void;
}

/** How often to check a service that is waiting for its turn to restart, in milliseconds. */
const turnIntervalMs = 1000;
const fullDiskRetryMs = 10_000;
/** Waits between failed updates, in milliseconds. They get long, because one may restart a service. */
const defaultRetry: BackoffLimits = { first: 5000, longest: 600_000 };
/** How long to collect changed certificates, in milliseconds. */
const supplyDelayMs = 100;
/** How long the result of a revision waits for the updates that follow from it, in milliseconds. */
const completeMs = 5000;
/** A lease can restart all services, but the gossip has room for the phases of only a few. */
const mostRestarts = 4;

/** Decides how each service follows changed members, leases and certificates, and has its worker do it. */
export class ServiceUpdates {
  readonly schedule: FactsSchedule;
  readonly #options: ServiceUpdatesOptions;
  readonly #scheduler = new RestartScheduler();
  /** Services whose update needs a restart. Other services don't wait for them. */
  readonly #later = new Set<string>();
  readonly #restarting = new Set<string>();
  /** The last failed update of each service. */
  readonly #failed = new Map<string, { digest: string; retryAt: number; backoff: Backoff }>();

  constructor(options: ServiceUpdatesOptions) {
    this.#options = options;
    this.schedule = new FactsSchedule(options.factsDelayMs, () => void this.#look().then(options.looked));
  }

  /** Certificates or challenges changed. Somebody may be waiting for them, and they don't flap like members. */
  supplyChanged(): void {
    this.schedule.lookIn(Math.min(supplyDelayMs, this.#options.factsDelayMs));
  }

  /** Call it after a revision, during which members may have changed. */
  async complete(): Promise<void> {
    const { host, workers, attempts } = this.#options;
    const end = new AbortController();
    await this.#look();
    await Promise.race([
      workers.idle(workers.busy.filter(({ name }) => !attempts.isInRevision(name))),
      host.clock.sleep(completeMs, end.signal),
    ]);
    end.abort();
    await this.#recordPools();
  }

  /** Call it before a revision, whose rollback would restore the expired certificates. */
  async replaceExpired(): Promise<void> {
    const { workers, renderings, supply, attempts } = this.#options;
    const digests = (): string =>
      supply.services
        .withExpired()
        .map(({ digest }) => `#${digest}`)
        .join();
    for (let before = ''; before !== digests();) {
      before = digests();
      const expired = supply.services
        .withExpired()
        .flatMap(({ name }) => (attempts.isInRevision(name) ? [] : workers.of(name)));
      renderings.clear();
      for (const worker of expired) worker.factsChanged();
      await workers.idle(expired);
    }
  }

  /** Renders the manifest in force again. If that fails, services keep running unchanged. */
  async #look(): Promise<void> {
    const { host, workers, renderings, listener, logger } = this.#options;
    const { manifest, services } = host.state.current;
    renderings.clear();
    for (const worker of new Set([...services.map(({ name }) => workers.of(name)), ...workers.busy]))
      worker.factsChanged();
    if (manifest === null) return;
    try {
      const { changesInMs, ports } = await renderings.get(manifest);
      if (manifest !== host.state.current.manifest) return;
      const used = mergePorts(ports, this.#options.calls.ports());
      listener.backendPorts(checkedPorts(used, host.state.current));
      this.schedule.lookAgainIn(changesInMs);
    } catch (err) {
      logger.warn(
        { err },
        'templates failed for the changed members or lease; services keep running unchanged',
      );
    }
  }

  /** See `WorkerOptions.update`. */
  async update(worker: ServiceWorker, superseded: AbortSignal): Promise<boolean> {
    const { attempts, logger } = this.#options;
    try {
      const joined = attempts.join(worker, superseded);
      if (joined === undefined && !worker.isLocked) return await this.#update(worker, superseded);
      await joined;
    } catch (err) {
      logger.warn({ err, service: worker.name }, 'not updated to the current members');
    }
    return false;
  }

  async #update(worker: ServiceWorker, superseded: AbortSignal): Promise<boolean> {
    const { host, logger } = this.#options;
    const { name } = worker;
    const all = await this.#render();
    const service = all?.services.find((one) => one.name === name);
    if (all === undefined || service === undefined || isInForce(service, host.state.current)) {
      if (all !== undefined) this.#forget(name);
      // The attempt that has it may put another rendering in force.
      return !worker.isReserved;
    }
    if (this.#isBackingOff(service, worker)) return false;
    const restarts = await isDisruptive({ ...service, files: notifyingFiles(service) }, undefined, host);
    if (restarts) this.#later.add(name);
    else this.#endTurn(name);
    if (worker.isReserved) {
      if (await fitsInPlace(service, host)) await this.#apply('in-place', service, all, superseded);
      return false;
    }
    const trigger = this.#triggerFor(service, restarts);
    if (trigger === undefined) {
      this.schedule.lookIn(turnIntervalMs);
      return false;
    }
    if (trigger === 'members') this.#restarting.add(name);
    void worker
      .run((signal) =>
        this.#apply(trigger, service, all, trigger === 'certificate' ? neverSuperseded : signal),
      )
      .catch((err: unknown) => logger.error({ err, service: name }, 'the update failed unexpectedly'))
      .finally(() => this.#restarting.delete(name));
    return true;
  }

  /** Undefined: it isn't the service's turn to restart. */
  #triggerFor(service: RenderedService, restarts: boolean): Trigger | undefined {
    const { host, supply } = this.#options;
    const isUrgent = hasNewPrimary(service, host.state.current);
    if (restarts && !isUrgent && !this.#hasTurn(service)) return undefined;
    const isRescue = supply.services.replacesExpired(service.name, service.supplied);
    if (restarts && !isUrgent && !isRescue && this.#mustWait(service)) return undefined;
    this.#scheduler.forget(service.name);
    if (isRescue) return 'certificate';
    if (isUrgent && service.drain?.handOver === undefined) return 'primary';
    return restarts ? 'members' : 'pool';
  }

  /** A restart for members can wait. It would fail the migration of a service that uses it, or reverse a hand-over. */
  #mustWait({ name, drain }: RenderedService): boolean {
    const { host, workers, attempts } = this.#options;
    const { manifest, services } = host.state.current;
    const users = manifest?.services.filter(({ addresses }) =>
      addresses?.some(({ service }) => service === name),
    );
    const partners = [drain?.guards ?? [], guardsOf(name, services).map((guard) => guard.name)].flat();
    return (
      this.#restarting.size >= mostRestarts ||
      partners.some((partner) => workers.of(partner).isReserved) ||
      (users ?? []).some((user) => attempts.isInRevision(user.name))
    );
  }

  #hasTurn({ name, drain, supplied }: RenderedService): boolean {
    const { host, facts, supply } = this.#options;
    const { services, manifest } = host.state.current;
    const { node, members, membersFrozen = false } = facts();
    const ca = services.find((one) => one.name === name)?.supplied?.trust?.ca;
    const isCaRenewed = ca !== undefined && ca !== supplied?.trust?.ca;
    return this.#scheduler.mayRestartNow({
      ...{ service: name, node: node.name, members, membersFrozen, now: host.clock.elapsed() },
      definition: manifest?.services.find((one) => one.name === name),
      isSlow: isCaRenewed && drain?.handOver !== undefined && supply.services.withExpired().length === 0,
    });
  }

  async #apply(
    trigger: Trigger,
    { name, digest }: RenderedService,
    all: Rendering,
    superseded: AbortSignal,
  ): Promise<Outcome | undefined> {
    const { host, attempts, workers, retry = defaultRetry } = this.#options;
    const { manifest, running } = host.state.current;
    if (manifest === null || running === null) return undefined;
    const begin = { purpose: 'facts', trigger, service: name, ...running, manifest } as const;
    const outcome = await attempts.begin(begin, superseded, all);
    // Changed members aren't reported twice, so nothing else would repeat the update.
    if (outcome.kind === 'failed' || outcome.kind === 'superseded') {
      const { backoff = new Backoff(retry) } = this.#failed.get(name) ?? {};
      const isDiskFull = outcome.kind === 'failed' && hasCode(outcome.failure, 'disk-full');
      const waitMs = isDiskFull ? fullDiskRetryMs : backoff.next();
      this.#failed.set(name, { digest, backoff, retryAt: host.clock.elapsed() + waitMs });
      this.schedule.lookIn(waitMs);
    }
    if (outcome.kind === 'superseded') workers.of(name).factsChanged();
    if (outcome.kind === 'done') {
      this.#forget(name);
      await this.#recordPools();
    }
    return outcome;
  }

  /** A change makes the node's own tags change often. That is no reason to repeat what has just failed. */
  #isBackingOff({ name, digest }: RenderedService, { isReserved }: ServiceWorker): boolean {
    const { host, attempts } = this.#options;
    const failed = this.#failed.get(name);
    const waitMs = failed?.digest === digest ? failed.retryAt - host.clock.elapsed() : 0;
    if (waitMs <= 0 || !(isReserved || attempts.appliesRevision)) return false;
    this.schedule.lookIn(waitMs);
    return true;
  }

  /** The controller asks which pools are in use. So each is recorded once those of its users that can have followed it. */
  async #recordPools(): Promise<void> {
    const { state } = this.#options.host;
    const { manifest } = state.current;
    const all = await this.#render();
    const followed = (now: ConvergeState): ConvergeState['pools'] => {
      if (all === undefined || now.manifest !== manifest) return now.pools;
      const behind = all.services.filter((one) => !isInForce(one, now) && !this.#later.has(one.name));
      if (behind.length === 0) return all.pools;
      const due = Object.entries(all.pools).filter(
        ([pool]) => !behind.some(({ name }) => all.usesPool(name, pool)),
      );
      return { ...now.pools, ...Object.fromEntries(due) };
    };
    if (!isDeepStrictEqual(followed(state.current), state.current.pools))
      await state.remember((now) => ({ pools: followed(now) }));
  }

  /** `#look` reports a failure. */
  async #render(): Promise<Rendering | undefined> {
    const { host, renderings } = this.#options;
    const { manifest } = host.state.current;
    return manifest === null ? undefined : renderings.get(manifest).catch(() => undefined);
  }

  #endTurn(service: string): void {
    this.#later.delete(service);
    this.#scheduler.forget(service);
  }

  #forget(service: string): void {
    this.#endTurn(service);
    this.#failed.delete(service);
  }
}
