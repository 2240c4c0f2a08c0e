import {
  type BackupFileView,
  type BackupStatusView,
  type BackupView,
  isDiskFull,
  type Logger,
  type Notice,
  type OperationOutput,
  type RestoreResultView,
  readLicenseFile,
  readTextFile,
  SerialQueue,
  ShoalError,
  utcTime,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { RestoredMark } from '../../base/store/restored.js';
import type { Store, Write } from '../../base/store/store.js';
import { notRestored } from '../../fleet/tasks/restore-result.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { auditWrite } from '../../records/audit/audit.js';
import { type BackupKey, ensureBackupKey } from './backup-key.js';
import { createDestination } from './create-destination.js';
import type { Destination } from './destination.js';
import { drillBackup } from './drill.js';
import { removeFiles, storeFiles, type UsedFile } from './large-files.js';
import { backupName, parseBackupName } from './names.js';
import { type NewBackup, storeBackup, streamBackup } from './new-backup.js';
import type { OffSiteTarget } from './off-site.js';
import { readClusterFiles, recordsOf } from './records.js';
import {
  awaitsConfirmation,
  type BackupFacts,
  type BackupFailure,
  type BackupState,
  backupNotices,
  expiredBackups,
  nextBackupAt,
} from './schedule.js';
import type { BackupConfig, BackupSettings } from './settings.js';
import { backupsKey } from './write-data.js';

/** What backups need. */
export interface BackupDeps {
  readonly config: Pick<BackupConfig, 'dataDir' | 'backup' | 'license' | 'proxy'>;
  /** The path of `controller.yaml`, if one is used. */
  readonly configFile: string | undefined;
  readonly store: Store;
  readonly cluster: { readonly id: string };
  readonly timeline: Pick<Timeline, 'add'>;
  /** While true, schedule and retention wait: outdated data must not expire good backups. */
  readonly isPaused?: () => boolean;
  /** A target replaces the configured destination. Default: there is none. */
  readonly findOffSite?: () => Promise<OffSiteTarget | undefined>;
  /** Whether no revision has succeeded yet. Default: one has. */
  readonly isNewCluster?: () => boolean;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

const checkEveryMs = 10_000;
/** How many downloads can wait for their confirmation. */
const keptDownloads = 16;

/** Makes backups, on request and on schedule. */
export class Backups {
  #deps: BackupDeps;
  readonly #stopping = new AbortController();
  /** Ends the requests to a destination that is being replaced. */
  #replacing = new AbortController();
  #destination: Destination;
  #hasReadFolder = false;
  #checkedAt = 0;
  #offSite: OffSiteTarget | undefined;
  readonly #runs = new SerialQueue();
  readonly #keyUses = new SerialQueue();
  #downloads: { readonly backup: BackupView; readonly key: BackupKey }[] = [];
  #state: BackupState = {};
  #failure: BackupFailure | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: BackupDeps) {
    this.#deps = deps;
    this.#destination = this.#createDestination();
  }

  /** Starts the schedule. A backup that is due begins immediately. */
  async start(): Promise<void> {
    this.#state = (await getJson<BackupState>(this.#deps.store, backupsKey))?.value ?? {};
    await this.#reportRestore();
    this.#timer = setInterval(() => void this.runIfDue(), checkEveryMs);
    void this.runIfDue();
  }

  /** Continues with other settings. A new destination gets a backup at once. */
  async configure(backup: BackupSettings): Promise<void> {
    this.#replacing.abort(new ShoalError('cancelled', 'The settings of backups have changed'));
    await this.#runs.run(async () => {
      this.#deps = { ...this.#deps, config: { ...this.#deps.config, backup } };
      this.#replacing = new AbortController();
      this.#destination = this.#createDestination();
      this.#failure = undefined;
    });
    void this.runIfDue();
  }

  /** Cancels backups in progress. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopping.abort(new ShoalError('controller-stopping', 'The controller is stopping'));
    await this.#runs.idle();
  }

  view(): BackupStatusView {
    const facts = this.#facts();
    return {
      lastGoodAt: facts.state.lastGoodAt ?? null,
      destination: facts.destination,
      nextAt: nextBackupAt(facts),
      leftHostAt: facts.state.leftHostAt ?? null,
      ...(awaitsConfirmation(facts) && { isPaused: true }),
      ...(facts.isDefault && facts.destination !== null && { isDefault: true }),
    };
  }

  notices(): Notice[] {
    return backupNotices(this.#facts());
  }

  /** Makes the scheduled backup if it is due. Never rejects: a failure becomes a notice. */
  runIfDue(): Promise<void> {
    this.#checkedAt = this.#deps.now();
    return this.#runs.run(async () => {
      await this.#followOffSite().catch((error: unknown) =>
        this.#failed("The off-site bucket can't be used", error, true),
      );
      if (this.#deps.isPaused?.()) return;
      // If the folder can't be read, the next backup reports that.
      await this.#readDefaultFolder().catch(() => undefined);
      const facts = this.#facts();
      if (nextBackupAt(facts) === facts.now) await this.#run(null).catch(() => undefined);
    });
  }

  /** Stores and checks a backup, then removes the oldest ones. After a restore, that resumes the schedule. */
  create(by: string): Promise<BackupView> {
    return this.#runs.run(async () => {
      await this.#followOffSite();
      return this.#run(by);
    });
  }

  /** Restores the newest backup into a scratch folder, and checks it. Never rejects. */
  async drill(): Promise<RestoreResultView> {
    if (this.#state.lastGoodAt === undefined) await this.runIfDue();
    return this.#runs.run(() => this.#drill().catch((error: unknown) => this.#drillFailed(error, null)));
  }

  async list(): Promise<OperationOutput<'backup.list'>> {
    const destination = this.#destination;
    const backups = (await destination.list()).flatMap(({ name, bytes }) => {
      const parsed = parseBackupName(name);
      return parsed === undefined ? [] : [{ ...parsed, bytes }];
    });
    return { destination: destination.label, backups: backups.sort((a, b) => b.createdAt - a.createdAt) };
  }

  /** A backup for the caller to save. It counts as good after `confirm`. */
  async *download(actor: Actor): AsyncGenerator<OperationOutput<'backup.download'>> {
    const prepared = await this.#prepare();
    const input = { name: prepared.name };
    await this.#save(
      {},
      auditWrite({ at: this.#deps.now(), actor, operation: 'backup.download', input, outcome: 'ok' }),
    );
    for await (const part of streamBackup(prepared)) {
      if (part instanceof Uint8Array) yield { data: Buffer.from(part).toString('base64') };
      else {
        this.#downloads = [...this.#downloads, { backup: part, key: prepared.key }].slice(-keptDownloads);
        yield { data: '', backup: part };
      }
    }
  }

  /** @throws ShoalError `backup-unknown` */
  async confirm(sha256: string, by: string): Promise<BackupView> {
    const found = this.#downloads.find(({ backup }) => backup.sha256 === sha256);
    if (found === undefined) throw new ShoalError('backup-unknown', 'No recent download has this checksum');
    await this.#succeeded(found.backup, by, { usedKey: found.key.recipient });
    return found.backup;
  }

  /** The secret key. */
  async exportKey(): Promise<string> {
    const { identity, recipient } = await this.#key();
    await this.#save({ savedKey: recipient, usedKey: recipient });
    return identity;
  }

  /** The files that another controller needs. This creates the key, so that all make backups with the same one. */
  async clusterFiles(): Promise<Record<string, string>> {
    await this.#key();
    return readClusterFiles(this.#deps.config.dataDir);
  }

  async #followOffSite(): Promise<void> {
    const before = this.#offSite;
    this.#offSite = await this.#deps.findOffSite?.();
    if (this.#offSite?.s3 === before?.s3) return;
    this.#destination = this.#createDestination();
    this.#failure = undefined;
  }

  async #newest(): Promise<BackupFileView | undefined> {
    return (await this.list()).backups.find(({ clusterId }) => clusterId === this.#deps.cluster.id);
  }

  /** After a change of leader or a restore, the store describes another host's folder, or an earlier time. */
  async #readDefaultFolder(): Promise<void> {
    if (this.#hasReadFolder || !this.#facts().isDefault) return;
    this.#hasReadFolder = true;
    const since = (await this.#newest())?.createdAt;
    this.#state = {
      ...this.#state,
      interval: since === undefined ? undefined : { since, destination: this.#destination.label },
      ...(since !== undefined && { lastGoodAt: Math.max(since, this.#state.lastGoodAt ?? 0) }),
    };
  }

  #createDestination(): Destination {
    const { config } = this.#deps;
    return createDestination(
      this.#offSite ? { ...config, backup: { ...config.backup, s3: this.#offSite.s3 } } : config,
      AbortSignal.any([this.#stopping.signal, this.#replacing.signal]),
    );
  }

  #facts(): BackupFacts {
    const { config, now } = this.#deps;
    const { folder, s3, everyMs } = config.backup;
    return {
      state: this.#state,
      failure: this.#failure,
      destination: Number.isFinite(everyMs) ? this.#destination.label : null,
      isDefault: (this.#offSite ?? folder ?? s3) === undefined,
      isNewCluster: this.#deps.isNewCluster?.() ?? false,
      everyMs,
      revision: this.#offSite?.revision,
      checkedAt: this.#checkedAt,
      now: now(),
    };
  }

  #key(): Promise<BackupKey> {
    return this.#keyUses.run(() => ensureBackupKey(this.#deps.config.dataDir));
  }

  async #prepare(files: readonly UsedFile[] = []): Promise<NewBackup> {
    const { store, config, configFile, cluster, now } = this.#deps;
    const { signal } = this.#stopping;
    signal.throwIfAborted();
    const key = await this.#key();
    // The controller runs without these files too.
    const hostFiles = {
      'controller.yaml': configFile && (await readTextFile(configFile).catch(() => undefined)),
      license: config.license && (await readLicenseFile(config.license).catch(() => undefined)),
      'files.json': files.length === 0 ? undefined : JSON.stringify(files),
    };
    const at = now();
    return {
      name: backupName(cluster.id, at),
      key,
      records: recordsOf(store, config.dataDir, at, hostFiles),
      signal,
    };
  }

  async #run(by: string | null): Promise<BackupView> {
    const destination = this.#destination;
    try {
      const offSite = this.#offSite;
      const files = (await offSite?.files()) ?? [];
      if (files.length > 0)
        await storeFiles(files, { destination, key: await this.#key(), clusterId: this.#deps.cluster.id });
      const prepared = await this.#prepare(files);
      const backup = await storeBackup(prepared, destination);
      const listed = Object.fromEntries(files.map(({ sha256 }) => [sha256, backup.createdAt]));
      const interval = { since: backup.createdAt, destination: destination.label };
      const { isDefault } = this.#facts();
      this.#failure = undefined;
      await this.#succeeded(backup, by, {
        interval,
        ...(!isDefault && { usedKey: prepared.key.recipient }),
        ...((by !== null || !isDefault) && { isRestored: false }),
        ...(!(await destination.isLocal()) && { leftHostAt: backup.createdAt }),
        ...(offSite && { revision: offSite.revision, files: { ...this.#state.files, ...listed } }),
      });
      await this.#removeExpired(backup).catch((error: unknown) =>
        this.#failed("Old backups can't be removed", error, false),
      );
      return backup;
    } catch (error) {
      this.#failed('The last backup failed', error, true);
      throw error;
    }
  }

  async #drill(): Promise<RestoreResultView> {
    const { cluster, config } = this.#deps;
    await this.#followOffSite();
    const destination = this.#destination;
    if (this.#facts().destination === null) return notRestored('not-tried', 'Backups are turned off');
    if (awaitsConfirmation(this.#facts()))
      return notRestored('not-tried', 'Backups are paused since the restore');
    const newest = await this.#newest();
    if (newest === undefined) {
      if (this.#state.interval?.destination !== destination.label)
        return notRestored('not-tried', 'There is no backup yet');
      throw new ShoalError('file-not-found', `The backups in ${destination.label} are gone`);
    }
    const { name, createdAt: backupAt } = newest;
    const from = { destination, key: await this.#key(), clusterId: cluster.id };
    const signal = AbortSignal.any([this.#stopping.signal, this.#replacing.signal]);
    try {
      const { seconds, files } = await drillBackup(name, from, config.dataDir, signal);
      await this.#save({ proved: { name, files }, hasFailedDrill: false });
      const time = new Date(backupAt).toISOString().replace(/\.\d+/, '');
      return {
        outcome: 'restored',
        text: `Restored the backup of ${time} in ${seconds.toFixed(1)} s`,
        backupAt,
        seconds,
      };
    } catch (error) {
      return this.#drillFailed(error, backupAt);
    }
  }

  async #drillFailed(error: unknown, backupAt: number | null): Promise<RestoreResultView> {
    const result = { text: ShoalError.from(error).message, backupAt, seconds: null };
    if (this.#stopping.signal.aborted || this.#replacing.signal.aborted)
      return { ...result, outcome: 'not-tried', text: 'The drill was interrupted' };
    if (isDiskFull(error)) return { ...result, outcome: 'no-room' };
    // A new backup is due at once. Only once, or repeated drills would push out the earlier days.
    const { interval, hasFailedDrill } = this.#state;
    if (!hasFailedDrill)
      await this.#save({ hasFailedDrill: true, interval: interval && { ...interval, since: 0 } });
    return { ...result, outcome: 'failed' };
  }

  async #removeExpired(good: BackupView): Promise<void> {
    if (this.#deps.isPaused?.()) return;
    const { backups } = await this.list();
    const { keep, everyMs } = this.#deps.config.backup;
    // Off-site, each revision adds a backup, and a busy day must not push out the earlier days.
    const keptSince = this.#offSite ? good.createdAt - keep * everyMs : Number.POSITIVE_INFINITY;
    const expired = expiredBackups(backups, good, keep, this.#state).filter(
      ({ createdAt }) => createdAt <= keptSince,
    );
    const destination = this.#destination;
    for (const { name } of expired) await destination.remove(name);
    if (this.#offSite === undefined) return;
    const { proved } = this.#state;
    const kept = backups.filter(
      (one) => one.clusterId === good.clusterId && !expired.includes(one) && one.name !== proved?.name,
    );
    const oldest = Math.min(good.createdAt, ...kept.map(({ createdAt }) => createdAt));
    const files = Object.entries(this.#state.files ?? {});
    const unused = files.flatMap(([sha256, listedAt]) =>
      listedAt < oldest && !proved?.files.includes(sha256) ? sha256 : [],
    );
    await removeFiles(unused, { destination, clusterId: good.clusterId });
    await this.#save({ files: Object.fromEntries(files.filter(([sha256]) => !unused.includes(sha256))) });
  }

  async #succeeded(backup: BackupView, by: string | null, change: BackupState): Promise<void> {
    await this.#save({ ...change, lastGoodAt: backup.createdAt });
    this.#deps.logger.info({ backup }, 'backup made and checked');
    if (by === null && this.#facts().isDefault) return;
    this.#deps.timeline.add({ kind: 'backup', by, text: 'A backup was made and checked' });
  }

  #failed(what: string, error: unknown, retry: boolean): void {
    if (this.#stopping.signal.aborted || this.#replacing.signal.aborted) return;
    const { logger, timeline, now } = this.#deps;
    const { message, hint } = ShoalError.from(error);
    const text = `${what}: ${message}`;
    logger.error({ err: error }, what);
    if (this.#failure === undefined) timeline.add({ kind: 'backup', severity: 'warning', text });
    this.#failure = {
      at: now(),
      retry,
      text: hint === undefined ? text : `${text}. ${hint.replace(/\.$/, '')}`,
    };
  }

  /** Only logs a failure, because backups must work while the controller's disk is full. */
  async #save(change: BackupState, ...alongside: Write[]): Promise<void> {
    this.#state = { ...this.#state, ...change };
    await this.#deps.store
      .transact({ writes: [putJson(backupsKey, this.#state), ...alongside] })
      .catch((error: unknown) => this.#deps.logger.warn({ err: error }, 'state of backups not stored'));
  }

  async #reportRestore(): Promise<void> {
    const { store, timeline, logger } = this.#deps;
    const mark = (await getJson<RestoredMark>(store, keys.restored))?.value;
    if (mark === undefined || mark.reported) return;
    const text = `The controller's data was restored to its state of ${utcTime(mark.backupAt)}`;
    logger.warn({ by: mark.by }, text);
    timeline.add({ kind: 'backup', severity: 'warning', by: mark.by, text });
    await this.#save({ isRestored: true }, putJson(keys.restored, { ...mark, reported: true }));
  }
}
