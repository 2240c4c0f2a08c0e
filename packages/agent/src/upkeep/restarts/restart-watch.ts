import { statSync } from 'node:fs';
import { join } from 'node:path';
import { type Logger, type NodeReport, SerialQueue } from '@shoal/common';
import type { ServiceInForce } from '../../converge/model/state.js';
import { lockHolder } from '../../converge/steps/apt-lock.js';
import type { Clock } from '../../host/clock.js';
import { type OutdatedUnit, outdatedUnits, type UnitScan } from './outdated-units.js';
import { guardUnits } from './restart-guards.js';

const lookMs = 5000;
/** How long packages must stay unchanged, ms: updates come in several steps. */
const settleMs = 15_000;
/** How often pending restarts are checked again, ms: somebody may have done them on the host. */
const rescanMs = 60_000;
const databases = ['var/lib/dpkg/status', 'var/lib/rpm/rpmdb.sqlite', 'var/lib/rpm/Packages'];
const locks = ['var/lib/dpkg/lock-frontend', 'var/lib/dpkg/lock', 'var/lib/rpm/.rpm.lock'];

type Service = Pick<ServiceInForce, 'name' | 'supervised' | 'units'> & {
  readonly process: Pick<ServiceInForce['process'], 'unit' | 'container'>;
};

/** A service that runs code from before an update. */
export interface PendingRestart extends OutdatedUnit {
  /** Its outdated units besides the main one. */
  readonly helpers: readonly string[];
}

export interface RestartWatchDeps extends Pick<UnitScan, 'root' | 'show'> {
  /** Those whose restarts Shoal takes over; undefined: unknown, so everything stays as it is. */
  readonly services: () => readonly Service[] | undefined;
  /** `pending` has changed. */
  readonly changed: () => void;
  readonly clock: Pick<Clock, 'elapsed'>;
  readonly logger: Pick<Logger, 'warn'>;
}

const withType = (unit: string): string =>
  /\.(service|socket|timer|target|path|mount)$/.test(unit) ? unit : `${unit}.service`;

/** The main one comes first. Shoal can't restart a service without one, so that is left to the host. */
function unitsOf({ supervised, process, units }: Service): string[] {
  return supervised && process.unit !== undefined ? [...new Set([process.unit, ...units].map(withType))] : [];
}

/**
 * Keeps the host's updates from restarting services, and knows which restarts are pending instead. While packages don't
 * change, it only looks at the time of their database.
 */
export class RestartWatch {
  /** By service. Empty while packages are being installed. */
  pending: ReadonlyMap<string, PendingRestart> = new Map();
  /** The host's own policy-rc.d decides whether packages restart services. */
  hasForeignPolicy = false;
  readonly #deps: RestartWatchDeps;
  readonly #queue = new SerialQueue();
  #timer: NodeJS.Timeout | undefined;
  #guarded = '';
  #installedAt: number | undefined;
  #settledAt = 0;
  #scanAt = 0;

  constructor(deps: RestartWatchDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    this.#timer = setInterval(() => void this.look(), lookMs).unref();
    await this.look();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#queue.idle();
  }

  /** Follows services and packages. `rescans`: also reads the processes if that isn't due. Never rejects. */
  look(rescans = false): Promise<void> {
    return this.#queue
      .run(() => this.#look(rescans))
      .catch((err: unknown) => this.#deps.logger.warn({ err }, 'pending restarts not checked'));
  }

  /** The report with the pending restarts of its services. */
  addTo(report: NodeReport): NodeReport {
    if (this.pending.size === 0) return report;
    const services = (report.services ?? []).map((status) => {
      const found = this.pending.get(status.service ?? '');
      return found
        ? { ...status, restartReason: found.reason, reloadSuffices: found.reloadSuffices }
        : status;
    });
    return { ...report, services };
  }

  async #look(rescans: boolean): Promise<void> {
    const { root, clock, show } = this.#deps;
    const services = this.#deps.services();
    if (services === undefined) return;
    const now = clock.elapsed();
    const installedAt = Math.max(
      ...databases.map((path) => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs ?? 0),
    );
    await this.#guard(services.flatMap(unitsOf), installedAt);
    if (installedAt !== this.#installedAt) {
      this.#installedAt = installedAt;
      this.#settledAt = now + settleMs;
      this.#scanAt = now;
    }
    if (rescans) this.#scanAt = now;
    if (now < this.#scanAt) return;
    if (now < this.#settledAt || (await lockHolder(locks.map((path) => join(root, path)))))
      return this.#set(new Map());
    this.#scanAt = now + rescanMs;
    // A container has the libraries of its image.
    const units = services.flatMap((one) => unitsOf(one).slice(one.process.container === undefined ? 0 : 1));
    this.#set(byService(services, await outdatedUnits(units, { root, installedAt, show })));
    if (this.pending.size === 0) this.#scanAt = Number.POSITIVE_INFINITY;
  }

  /** A new package may be needrestart. A failure is tried again with the next look. */
  async #guard(units: readonly string[], installedAt: number): Promise<void> {
    const wanted = `${installedAt} ${units}`;
    if (wanted === this.#guarded) return;
    try {
      this.hasForeignPolicy = !(await guardUnits(units, this.#deps.root));
      this.#guarded = wanted;
      // An adopted service may be outdated already.
      this.#scanAt = 0;
    } catch (err) {
      if (this.#guarded !== 'failed')
        this.#deps.logger.warn({ err }, "the host's updates may restart services");
      this.#guarded = 'failed';
    }
  }

  #set(pending: ReadonlyMap<string, PendingRestart>): void {
    if (JSON.stringify([...pending]) === JSON.stringify([...this.pending])) return;
    this.pending = pending;
    this.#deps.changed();
  }
}

function byService(
  services: readonly Service[],
  outdated: ReadonlyMap<string, OutdatedUnit>,
): Map<string, PendingRestart> {
  const pending = new Map<string, PendingRestart>();
  for (const service of services) {
    const units = unitsOf(service);
    const [first] = units.flatMap((unit) => outdated.get(unit) ?? []);
    if (first === undefined) continue;
    const helpers = units.slice(1).filter((unit) => outdated.has(unit));
    const reloadSuffices = first.reloadSuffices && helpers.length === 0;
    pending.set(service.name, { reason: first.reason, reloadSuffices, helpers });
  }
  return pending;
}
