import {
  type InstalledLicenseView,
  type License,
  type LicenseChange,
  type LicenseView,
  type LicenseWarningView,
  type Logger,
  licenseBeginsAt,
  SerialQueue,
  type TrustedLicenseKeys,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Store, Write } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import { type LicenseCondition, licenseConditions } from './conditions.js';
import {
  type EffectiveLicense,
  effectiveLicense,
  installedSource,
  type JudgedLicense,
  nameOf,
} from './effective-license.js';
import type { Fleet } from './growth.js';
import {
  findInstalled,
  installedWrites,
  readInstalled,
  type StoredLicense,
  toStored,
} from './installed-licenses.js';
import { judgeText } from './judge.js';
import { licenseChanges } from './license-changes.js';
import { LicenseFile } from './license-file.js';
import { LicenseLog } from './license-log.js';
import { type LicenseViewContext, licenseView, outcomeOf, warningsOf } from './license-view.js';
import { checkNewLicense, withNewLicense } from './new-license.js';
import { licensesOfTime, provenTime } from './proven-time.js';
import { SeenLicenses } from './seen-licenses.js';
import type { StoredClock } from './stored-clock.js';
import { reachedWarnDay } from './warnings.js';

/** Longest time between two checks, ms: the license file may have changed. */
const checkMs = 30_000;
/** Term for judging jumps of the clock without a license, ms. */
const unlicensedTermMs = 7 * 86_400_000;

type LicenseTime = Pick<StoredClock, 'now' | 'doubt'>;

export interface LicenseKeeperDeps {
  readonly store: Store;
  readonly clusterId: string;
  readonly trust: TrustedLicenseKeys;
  /** Path of the license file in the configuration. */
  readonly file?: string;
  /** Also installs each valid license in that file, for leaders on other hosts. */
  readonly installsFile?: boolean;
  readonly clock: StoredClock;
  /** Upper limit for the term of leases from the configuration, ms. */
  readonly leaseTtlMs: number | undefined;
  readonly fleet: () => Fleet;
  readonly logger: Logger;
}

/**
 * Manages the cluster's licenses and checks regularly which one is in force. It needs no restart, network or
 * vendor.
 */
export class LicenseKeeper {
  readonly #deps: LicenseKeeperDeps;
  readonly #file: LicenseFile | undefined;
  readonly #listeners: (() => void)[] = [];
  readonly #changeListeners: ((change: LicenseChange) => void)[] = [];
  readonly #refusedMoves = new Map<string, string>();
  readonly #seen: SeenLicenses;
  readonly #log: LicenseLog;
  #installed: readonly StoredLicense[];
  #effective: EffectiveLicense = effectiveLicense([], 0);
  /** Licenses found valid by the last check, including those that start later. */
  #good: readonly License[] = [];
  readonly #queue = new SerialQueue();
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

  private constructor(
    deps: LicenseKeeperDeps,
    seen: SeenLicenses,
    installed: readonly StoredLicense[],
    file: LicenseFile | undefined,
  ) {
    this.#deps = deps;
    this.#seen = seen;
    this.#log = new LicenseLog(deps.logger);
    this.#installed = installed;
    this.#file = file;
  }

  /** Checks the installed licenses. The controller also starts if one is invalid. */
  static async open(deps: LicenseKeeperDeps): Promise<LicenseKeeper> {
    const { store, file } = deps;
    const licenseFile =
      file === undefined ? undefined : await LicenseFile.open(store, file, deps.installsFile);
    const keeper = new LicenseKeeper(
      deps,
      await SeenLicenses.open(store),
      await readInstalled(store),
      licenseFile,
    );
    await keeper.check();
    return keeper;
  }

  get effective(): EffectiveLicense {
    return this.#effective;
  }

  /** How to name the license in a sentence: `the license lic-7 (premium)`. */
  get name(): string {
    return nameOf(this.#effective);
  }

  /** Trusted time, ms since the epoch. */
  now(): number {
    return this.#deps.clock.tick(this.#termMs());
  }

  /** Called when the granted limits change. Listeners must not throw. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Called when a license changes. Listeners must not throw. */
  onLicenseChange(listener: (change: LicenseChange) => void): void {
    this.#changeListeners.push(listener);
  }

  /** Starts the regular checks. */
  start(): void {
    if (this.#stopped) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.reload(), this.#nextCheckMs()).unref();
  }

  /** Checks all licenses now. Errors are logged. */
  async reload(): Promise<void> {
    try {
      await this.check();
    } catch (error) {
      this.#deps.logger.error({ err: error }, 'license check failed');
      if (this.#timer !== undefined) this.start();
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    clearTimeout(this.#timer);
    await this.#queue.idle();
    this.now();
    await this.#keep([this.#deps.clock.write()]);
  }

  /** Stores the result of a check, which applies even if it can't be stored. */
  async #keep(writes: readonly Write[]): Promise<void> {
    const { store, logger } = this.#deps;
    await store.transact({ writes }).catch((error: unknown) => {
      logger.error({ err: error }, 'license data not stored');
    });
  }

  /** Time until a license starts or expires, but at most `checkMs`. */
  #nextCheckMs(): number {
    const { changesAt } = this.#effective;
    const ms = changesAt === null ? checkMs : changesAt - this.#deps.clock.now + 1;
    return Math.max(10, Math.min(checkMs, ms));
  }

  /** Checks all licenses now. */
  check(): Promise<void> {
    return this.#queue.run(() => this.#check());
  }

  /** Reads the installed licenses from the store again, and checks them. */
  readAgain(): Promise<void> {
    return this.#queue.run(async () => {
      this.#installed = await readInstalled(this.#deps.store);
      await this.#check();
    });
  }

  /** `requested`: the operator's change that caused this check. */
  async #check(requested?: LicenseChange): Promise<void> {
    const { clock, logger } = this.#deps;
    let now = this.now();
    let { judged, writes: known } = await this.#judgeAll(this.#installed, now);
    const proven = provenTime(licensesOfTime(judged), { now, wall: clock.wall });
    if (proven > now) {
      logger.info({ byMs: proven - now }, 'trusted time moved forward: a license proves that it is later');
      clock.attest(proven);
      now = this.now();
      const again = await this.#judgeAll(this.#installed, now);
      judged = again.judged;
      known = [...known, ...again.writes];
    }
    this.#good = judged.flatMap(({ license, problem }) =>
      license !== undefined && problem === undefined ? [license] : [],
    );
    for (const { issuedAt } of this.#good) clock.attest(issuedAt);
    const before = this.#effective;
    this.#effective = effectiveLicense(judged, now);
    const seen = this.#seen.with(this.#good.filter((one) => licenseBeginsAt(one) <= now).map(({ id }) => id));
    seen.apply();
    const writes = [
      clock.write(),
      ...known,
      ...seen.writes,
      ...this.#log.add(before, this.#effective, {
        warnings: this.warnings(),
        now: this.now(),
        requested: requested !== undefined,
      }),
    ];
    for (const change of licenseChanges(before, this.#effective, now, requested))
      for (const listener of this.#changeListeners) listener(change);
    if (granted(before) !== granted(this.#effective)) for (const listener of this.#listeners) listener();
    await this.#keep(writes);
    if (this.#deps.installsFile && known.length > 0) this.#installed = await readInstalled(this.#deps.store);
    if (this.#timer !== undefined) this.start();
  }

  /** Checks the installed licenses and the license file. `writes`: what to store. */
  async #judgeAll(
    installed: readonly StoredLicense[],
    now: number,
  ): Promise<{ readonly judged: readonly JudgedLicense[]; readonly writes: readonly Write[] }> {
    const { trust, clusterId } = this.#deps;
    const judged = await Promise.all(installed.map((one) => this.#judge(one, now)));
    const ofFile = await this.#file?.judge(trust, { clusterId, now });
    return ofFile === undefined
      ? { judged, writes: [] }
      : { judged: [...judged, ofFile.judged], writes: ofFile.writes };
  }

  #judge({ id, text, known }: StoredLicense, now: number): Promise<JudgedLicense> {
    const { clusterId, trust } = this.#deps;
    return judgeText({ source: installedSource, id, text, known }, trust, { clusterId, now });
  }

  /**
   * Installs an additional license, which may also start later.
   *
   * @throws ShoalError why it is refused, and what to do
   */
  async install(text: string, actor: Actor): Promise<InstalledLicenseView> {
    return this.#queue.run(async () => {
      const { store } = this.#deps;
      const { license, time, next, writes } = await this.#prepareInstall(text, actor.name);
      const seen = this.#seen.with([license.id]);
      await store.transact({
        writes: [
          ...writes,
          ...seen.writes,
          time.write,
          auditWrite({
            at: time.now,
            actor,
            operation: 'license.install',
            input: { licenseId: license.id, tier: license.tier, customer: license.customer },
            outcome: 'ok',
          }),
        ],
      });
      seen.apply();
      time.apply();
      this.#installed = next;
      await this.#check({ change: 'installed', licenseId: license.id });
      return { ...this.view(), outcome: outcomeOf(license, this.#effective, time.now) };
    });
  }

  /**
   * Returns what `install` would, without changing anything.
   *
   * @throws ShoalError why it would be refused
   */
  preview(text: string): Promise<InstalledLicenseView> {
    return this.#queue.run(async () => {
      const { license, time, next } = await this.#prepareInstall(text, '');
      const { judged } = await this.#judgeAll(next, time.now);
      const effective = effectiveLicense(judged, time.now);
      return {
        ...licenseView(effective, this.#context(time)),
        outcome: outcomeOf(license, effective, time.now),
      };
    });
  }

  /**
   * Checks a new license. Returns the licenses and the time after installing it, without changing anything.
   * @throws ShoalError why it is refused
   */
  async #prepareInstall(text: string, by: string) {
    const { trust, clusterId, clock } = this.#deps;
    const { license, time } = await checkNewLicense(text, {
      ...{ trust, clusterId, clock, now: this.now(), others: this.#good },
      wasSeen: (id) => this.#seen.has(id),
    });
    const added = toStored(text, license, time.now, by);
    const next = await withNewLicense(this.#installed, added, {
      license,
      now: time.now,
      judge: (one) => this.#judge(one, time.now),
    });
    return { license, time, next, writes: installedWrites(this.#installed, next) };
  }

  /**
   * Removes an installed license; `id` is optional if there is only one. Services keep running within the
   * remaining limits.
   *
   * @throws ShoalError `not_found`, or `failed_precondition` if `id` is needed
   */
  async remove(id: string | undefined, actor: Actor): Promise<LicenseView> {
    return this.#queue.run(async () => {
      const removed = findInstalled(this.#installed, id, this.#deps.file);
      const next = this.#installed.filter((one) => !removed.includes(one));
      await this.#deps.store.transact({
        writes: [
          ...installedWrites(this.#installed, next),
          auditWrite({
            at: this.now(),
            actor,
            operation: 'license.remove',
            input: { licenseId: removed[0]?.id },
            outcome: 'ok',
          }),
        ],
      });
      this.#installed = next;
      await this.#check({ change: 'removed', licenseId: removed[0]?.id ?? null });
      return this.view();
    });
  }

  /** Records why the license doesn't allow a node to move to its configured site; undefined: it does. */
  moveRefused(node: string, why: string | undefined): void {
    if (why === undefined) this.#refusedMoves.delete(node);
    else this.#refusedMoves.set(node, why);
  }

  warnings(): readonly LicenseWarningView[] {
    return warningsOf(this.#effective, this.#context());
  }

  view(): LicenseView {
    return licenseView(this.#effective, this.#context());
  }

  /** What receivers of alerts should know. */
  conditions(): LicenseCondition[] {
    return licenseConditions(this.view().warnings, reachedWarnDay(this.#effective, this.#deps.clock.now));
  }

  #context(time: LicenseTime = this.#deps.clock): LicenseViewContext {
    const { fleet, leaseTtlMs } = this.#deps;
    return { ...fleet(), refusedMoves: this.#refusedMoves, leaseTtlMs, time };
  }

  #termMs(): number {
    const { license } = this.#effective;
    return license === null ? unlicensedTermMs : Math.max(1, license.expiresAt - license.notBefore);
  }
}

/** The part of the license that leases contain. */
function granted({ tier, limits, license, coveredUntil, state }: EffectiveLicense): string {
  return JSON.stringify([tier, limits, license?.id, coveredUntil, license?.leaseMs, state === 'expired']);
}
