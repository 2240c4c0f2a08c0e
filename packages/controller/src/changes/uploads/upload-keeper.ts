import {
  createNotice,
  isChecksum,
  type Logger,
  memoizeByIdentity,
  type Notice,
  SerialQueue,
  uploadUses,
} from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import type { Roster } from '../../base/roster/roster.js';
import { auditWrite } from '../../records/audit/audit.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { uploadKey } from './catalog.js';
import { quotaNotices } from './quota.js';
import type { UploadsDeps } from './uploads.js';

const syncEveryMs = 60_000;
/** Not at the start: after a restored backup, nodes must first report the revisions that it lacks. */
const cleanEveryMs = 3_600_000;
const keepUnfinishedMs = 24 * 3_600_000;

/** Each status asks for those of all revisions in use, and a queue can hold a hundred. */
const usesIn = memoizeByIdentity(uploadUses);

export interface UploadKeeperDeps extends UploadsDeps {
  readonly roster?: Pick<Roster, 'onChange'> | undefined;
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  readonly isPaused: () => boolean;
  readonly logger: Logger;
}

/** Gives each controller a copy of each upload, and removes expired ones. */
export class UploadKeeper {
  readonly #deps: UploadKeeperDeps;
  readonly #jobs = new SerialQueue();
  readonly #stopping = new AbortController();

  constructor(deps: UploadKeeperDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { roster, logger } = this.#deps;
    const { signal } = this.#stopping;
    const inBackground = (job: () => Promise<void>) => (): void =>
      void this.#jobs
        .run(async () => (signal.aborted ? undefined : job()))
        .catch((err: unknown) => logger.error({ err }, 'uploads not copied or cleaned up'));
    const sync = inBackground(() => this.#sync());
    const timers = [
      setInterval(
        inBackground(() => this.clean()),
        cleanEveryMs,
      ),
      roster && setInterval(sync, syncEveryMs),
    ];
    const unsubscribe = roster?.onChange(sync);
    if (roster) sync();
    signal.addEventListener('abort', () => {
      timers.forEach(clearInterval);
      unsubscribe?.();
    });
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#jobs.idle();
  }

  async quotaNotices(): Promise<Notice[]> {
    const { uploadReplicas, config } = this.#deps;
    return quotaNotices(await uploadReplicas.local.list(), config.uploads.maxBytes);
  }

  /** One for each service whose release the leader lacks. */
  async notices(): Promise<Notice[]> {
    const uses = (await this.#deps.revisionsInUse()).flatMap(usesIn);
    const files = uses.length === 0 ? [] : await this.#deps.uploadReplicas.local.list();
    const missing = uses.filter(({ sha256 }) => !files.some(({ file }) => file === sha256));
    return [...new Set(missing.map(({ service }) => service))].map((name) =>
      createNotice({
        code: 'upload-missing',
        subject: { kind: 'service', name },
        text: `The controller lacks the uploaded release of ${name}. It keeps running, but new nodes may not get it`,
        actions: [
          { code: 'deploy', text: 'Upload it again', command: `shoal deploy ${name} PATH`, link: '' },
        ],
      }),
    );
  }

  /** Removes what no stored revision uses, once it is old enough. */
  async clean(): Promise<void> {
    const { store, uploadCatalog, uploadReplicas, queue, config, isPaused, now } = this.#deps;
    const { keepUnusedMs } = config.uploads;
    const inventories = await uploadReplicas.inventories();
    await queue.run(async () => {
      const records = await uploadCatalog.records();
      if (isPaused() || (records.length === 0 && inventories.every(({ files }) => files.size === 0))) return;
      const used = await uploadCatalog.uses();
      const kept = new Set(used.keys());
      for (const { service, sha256, uploadedAt } of records) {
        if (used.has(sha256) || now() - uploadedAt < keepUnusedMs) {
          kept.add(sha256);
          continue;
        }
        const input = { service, sha256 };
        const audit = auditWrite({
          at: now(),
          actor: byController,
          operation: 'upload.remove',
          input,
          outcome: 'ok',
        });
        await store.transact({ writes: [{ type: 'delete', key: uploadKey(service, sha256) }, audit] });
      }
      for (const { replica, files } of inventories)
        for (const { file, modifiedAt } of files.values())
          if (!kept.has(file) && now() - modifiedAt >= (isChecksum(file) ? keepUnusedMs : keepUnfinishedMs))
            await replica.remove(file);
    });
  }

  async #sync(): Promise<void> {
    const { uploadCatalog, uploadReplicas, revisionsInUse, logger } = this.#deps;
    const all = [...(await revisionsInUse()).flatMap(uploadUses), ...(await uploadCatalog.records())];
    if (all.length === 0) return;
    const checksums = new Set(all.flatMap(({ sha256 }) => sha256 ?? []));
    const [problem] = await uploadReplicas.replicate(checksums, this.#stopping.signal);
    if (problem !== undefined) logger.warn({ problem }, 'uploads not copied to all controllers');
  }
}
