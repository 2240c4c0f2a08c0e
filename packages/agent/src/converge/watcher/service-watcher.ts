import { isDeepStrictEqual } from 'node:util';
import { messageOf, type ServiceStatus } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import { untilNextRound } from '../../host/next-round.js';
import type { ProcessStatus, Supervisor } from '../../supervise/supervisor.js';
import { healthText } from '../context/command-health.js';
import type { HealthResult, Probe } from '../context/health.js';
import type { ConvergeListener } from '../context/listener.js';
import { outerDrainMs } from '../drain/guards.js';
import type { ServiceInForce } from '../model/state.js';

/** How often to check a service's process if no event arrives, in milliseconds. */
const processIntervalMs = 15_000;

/** How often to ask a service whether it is the primary, in milliseconds. Its users wait that long after a failover. */
const primaryIntervalMs = 1000;

/** How often to check whether all services are healthy while somebody waits for it, in milliseconds. */
const lookForHealthMs = 50;

interface Watched {
  readonly service: ServiceInForce;
  readonly stop: AbortController;
  status: ProcessStatus;
  health: HealthResult | undefined;
  /** Since when it is the primary, in ms since the epoch. */
  primarySince?: number | undefined;
  /** Of the primary. */
  generation?: number | undefined;
  /** The service is changing, so its old health check doesn't apply. */
  changing: boolean;
}

const unknownStatus: ProcessStatus = {
  state: 'stopped',
  detail: '',
  startedAt: null,
  pid: null,
  restarts: 0,
};

export interface ServiceWatcherOptions {
  readonly supervisor: Supervisor;
  readonly probe: Probe;
  readonly clock: Clock;
  readonly listener: ConvergeListener;
  /** Whether an operator has stopped a service. Then its health isn't checked. Default: never. */
  readonly isStopped?: (service: string) => boolean;
  /** Whether it is stopped because its change failed after a task. Default: never. */
  readonly isKeptOut?: (service: string) => boolean;
  /** Called regularly for each service, to start what is down. Never rejects. */
  readonly revive: (service: ServiceInForce, isRunning: boolean) => Promise<void>;
}

/** Watches health and processes of the services in force, and reports changes. */
export class ServiceWatcher {
  readonly #supervisor: Supervisor;
  readonly #probe: Probe;
  readonly #clock: Clock;
  readonly #listener: ConvergeListener;
  readonly #revive: ServiceWatcherOptions['revive'];
  readonly #isStopped: (service: string) => boolean;
  readonly #isKeptOut: (service: string) => boolean;
  #watched = new Map<string, Watched>();
  /**
   * Restarts of a new service before it was in force; null until they are known. They aren't crashes: a package may start
   * its unit before the configuration is written.
   */
  readonly #earlyRestarts = new Map<string, number | null>();

  constructor(options: ServiceWatcherOptions) {
    this.#revive = options.revive;
    this.#isStopped = options.isStopped ?? (() => false);
    this.#isKeptOut = options.isKeptOut ?? (() => false);
    this.#supervisor = options.supervisor;
    this.#probe = options.probe;
    this.#clock = options.clock;
    this.#listener = options.listener;
  }

  /** Watches the selected services as they are in this list, or no longer. The known state of those that stay is kept. */
  async watch(
    services: readonly ServiceInForce[],
    isSelected: (name: string) => boolean = () => true,
  ): Promise<void> {
    const renewed = services.filter(({ name }) => isSelected(name)).map((service) => this.#renewed(service));
    for (const [name, { stop }] of this.#watched) if (isSelected(name)) stop.abort();
    const others = [...this.#watched.values()].filter(({ service }) => !isSelected(service.name));
    const order = new Map(services.map(({ name }, index) => [name, index]));
    const rank = ({ service }: Watched): number => order.get(service.name) ?? order.size;
    const all = [...renewed, ...others].toSorted((a, b) => rank(a) - rank(b));
    this.#watched = new Map(all.map((watched) => [watched.service.name, watched]));
    await Promise.all(renewed.map((watched) => this.#start(watched)));
  }

  /** Watches a service under its new name, and keeps what is known of it. */
  rename(former: string, service: ServiceInForce): Promise<void> {
    const known = this.#watched.get(former);
    known?.stop.abort();
    this.#watched.delete(former);
    if (known) this.#watched.set(service.name, known);
    const renewed = this.#renewed(service);
    this.#watched.set(service.name, renewed);
    return this.#start(renewed);
  }

  #renewed(service: ServiceInForce): Watched {
    const known = this.#watched.get(service.name);
    const { status = unknownStatus, health } = known ?? {};
    const primarySince = service.health?.primary === undefined ? undefined : known?.primarySince;
    const claim = primarySince === undefined ? {} : { primarySince, generation: known?.generation };
    return { service, stop: new AbortController(), status, health, ...claim, changing: false };
  }

  async #start(watched: Watched): Promise<void> {
    await this.#lookAtProcess(watched);
    void this.#watchHealth(watched);
    void this.#watchPrimary(watched);
    void this.#watchProcess(watched);
  }

  stop(): void {
    for (const watched of this.#watched.values()) watched.stop.abort();
  }

  /** Until the next `watch`, this service's health only comes from `gateSaw`. */
  changing(name: string): void {
    const watched = this.#watched.get(name);
    if (watched === undefined) this.#earlyRestarts.set(name, null);
    else watched.changing = true;
  }

  /**
   * Reports a new service as healthy before it is in force, so that load balancers use it during the rest of the
   * attempt. Ends with the next `watch`.
   */
  introduce(service: ServiceInForce): void {
    if (this.#watched.has(service.name)) return;
    const health = { healthy: true, detail: '' };
    const watched = { service, stop: new AbortController(), status: unknownStatus, health, changing: true };
    this.#watched.set(service.name, watched);
    void this.#lookAtProcess(watched);
    this.#listener.reportChanged();
  }

  gateSaw(name: string, health: HealthResult): void {
    const watched = this.#watched.get(name);
    if (watched === undefined) return;
    // During a gate, failures are expected while the service starts.
    if (health.healthy) this.#setHealth(watched, health);
  }

  /** The supervisor reported a changed process. */
  processChanged(name: string): void {
    const watched = this.#watched.get(name);
    if (watched !== undefined) void this.#lookAtProcess(watched);
  }

  /** Resolves when all services with a health check are healthy, or after that many milliseconds. */
  async allUp(withinMs: number, signal: AbortSignal): Promise<void> {
    const end = this.#clock.elapsed() + withinMs;
    const isUp = ({ service, health }: Watched): boolean =>
      service.health === null || health?.healthy === true || this.#isStopped(service.name);
    while (this.#clock.elapsed() < end && !signal.aborted && ![...this.#watched.values()].every(isUp)) {
      await this.#clock.sleep(lookForHealthMs, signal);
    }
  }

  statuses(): ServiceStatus[] {
    const services = [...this.#watched.values()].map(({ service }) => service);
    const outer = (service: ServiceInForce): { outerDrainMs?: number } => {
      const ms = outerDrainMs(service, services);
      return ms === undefined ? {} : { outerDrainMs: ms };
    };
    return [...this.#watched.values()].map(({ service, status, health, primarySince, generation }) => ({
      service: service.name,
      process: status.state,
      health: health === undefined ? 'unknown' : health.healthy ? 'healthy' : 'unhealthy',
      detail: [health && healthText(health), status.detail].filter(Boolean).join('; '),
      ...(status.warning === undefined ? {} : { warning: status.warning }),
      ...(health?.warning === undefined ? {} : { warning: health.warning }),
      startedAtMs: status.startedAt ?? 0,
      restarts: status.restarts,
      ...(status.exit === undefined ? {} : { exit: status.exit }),
      ...(primarySince === undefined ? {} : { primarySinceMs: primarySince }),
      ...(generation === undefined ? {} : { primaryGeneration: generation }),
      ...outer(service),
      ...(this.#isStopped(service.name) && stoppedStatus(status, this.#isKeptOut(service.name))),
    }));
  }

  async #watchHealth(watched: Watched): Promise<void> {
    const { service, stop } = watched;
    if (service.health === null) return;
    while (!stop.signal.aborted) {
      if (this.#isStopped(service.name)) watched.health = undefined;
      else if (!watched.changing) {
        const health = await this.#probe(service.health);
        if (!watched.changing && !stop.signal.aborted) this.#setHealth(watched, health);
      }
      await this.#clock.sleep(untilNextRound(service.health.intervalMs, this.#clock.elapsed()), stop.signal);
    }
  }

  /** Also during a change, because a primary hands over before its restart. */
  async #watchPrimary(watched: Watched): Promise<void> {
    const { service, stop } = watched;
    const { primary: url, timeoutMs = 0 } = service.health ?? {};
    while (url !== undefined && !stop.signal.aborted) {
      const { healthy, generation } = await this.#probe({ url, timeoutMs });
      const isSame = healthy
        ? watched.primarySince !== undefined && generation === watched.generation
        : watched.primarySince === undefined;
      if (!stop.signal.aborted && !isSame) {
        watched.generation = healthy ? generation : undefined;
        watched.primarySince = healthy ? this.#clock.now() : undefined;
        this.#listener.reportChanged();
      }
      await this.#clock.sleep(untilNextRound(primaryIntervalMs, this.#clock.elapsed()), stop.signal);
    }
  }

  async #watchProcess(watched: Watched): Promise<void> {
    const { stop } = watched;
    while (!stop.signal.aborted) {
      await this.#clock.sleep(processIntervalMs, stop.signal);
      if (!stop.signal.aborted) await this.#lookAtProcess(watched);
      if (!stop.signal.aborted) await this.#revive(watched.service, watched.status.state === 'running');
    }
  }

  #setHealth(watched: Watched, health: HealthResult): void {
    const before = watched.health;
    // Of a command that keeps failing, the first output stays.
    if (isDeepStrictEqual({ ...before, output: '' }, { ...health, output: '' })) return;
    watched.health = health;
    this.#listener.reportChanged();
    if (before !== undefined && before.healthy !== health.healthy) void this.#lookAtProcess(watched);
  }

  #sinceInForce(name: string, status: ProcessStatus): ProcessStatus {
    let early = this.#earlyRestarts.get(name);
    if (early === undefined) return status;
    early ??= status.restarts;
    // systemd resets its count when somebody restarts the unit.
    if (status.restarts < early) early = 0;
    this.#earlyRestarts.set(name, early);
    const { exit: _exit, ...rest } = status;
    return { ...(status.restarts > early ? status : rest), restarts: status.restarts - early };
  }

  async #lookAtProcess(watched: Watched): Promise<void> {
    if (!watched.service.supervised) return;
    let status: ProcessStatus;
    try {
      status = this.#sinceInForce(
        watched.service.name,
        await this.#supervisor.status(watched.service.process),
      );
    } catch (thrown) {
      const detail = messageOf(thrown);
      status = { ...unknownStatus, detail };
    }
    const before = watched.status;
    watched.status = status;
    if (!watched.stop.signal.aborted && !sameStatus(before, status)) this.#listener.reportChanged();
  }
}

/** A process that exits with an error when it is stopped hasn't failed. */
function stoppedStatus({ state }: ProcessStatus, isKeptOut: boolean): ServiceStatus {
  const process = state === 'failed' ? 'stopped' : state;
  if (isKeptOut)
    return {
      process,
      health: 'unhealthy',
      detail: 'stopped, because its change failed after a task had run',
    };
  return { stopped: true, process, health: 'unknown', detail: 'stopped by an operator' };
}

/** systemd computes start times from two clocks, so they can differ by a millisecond. */
function sameStatus(a: ProcessStatus, b: ProcessStatus): boolean {
  const startedClose = Math.abs((a.startedAt ?? 0) - (b.startedAt ?? 0)) < 1000;
  return (
    a.state === b.state &&
    a.detail === b.detail &&
    a.warning === b.warning &&
    a.restarts === b.restarts &&
    startedClose
  );
}
