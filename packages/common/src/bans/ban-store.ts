import { EventEmitter } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Ban } from '../api/views/ban-views.js';
import { writeFileAtomic } from '../base/files/write-file-atomic.js';
import type { Logger } from '../base/log/logger.js';
import { SerialQueue } from '../base/process/serial-queue.js';
import { BanList, type BanRecord } from './ban-list.js';
import { digestOfBans, recordsOf, rowsOf } from './ban-wire.js';

/** Changes from other nodes within this time are saved together, milliseconds. */
const saveAfterMs = 2000;

export const bansFile = 'bans.json';

type WriteJson = (path: string, content: object) => Promise<void>;

/** This host's copy of the cluster's bans, in `bans.json`. Emits `news` with the records that changed it. */
export class BanStore extends EventEmitter<{ news: [readonly BanRecord[]] }> {
  readonly now: () => number;
  readonly #file: string;
  readonly #logger: Logger;
  readonly #write: WriteJson;
  #list = new BanList();
  #clusterId = '';
  #digest: { readonly count: number; readonly text: string } | undefined;
  #timer: NodeJS.Timeout | undefined;
  readonly #saving = new SerialQueue();

  constructor(
    dataDir: string,
    logger: Logger,
    now: () => number = Date.now,
    write: WriteJson = (path, content) => writeFileAtomic(path, JSON.stringify(content)),
  ) {
    super();
    this.setMaxListeners(0);
    this.#file = join(dataDir, bansFile);
    this.#write = write;
    this.#logger = logger;
    this.now = now;
  }

  /** A file that can't be read is no error, because other nodes have the list too. */
  async start(): Promise<void> {
    try {
      const { clusterId, records } = JSON.parse(await readFile(this.#file, 'utf8')) as Record<
        string,
        unknown
      >;
      this.#clusterId = String(clusterId);
      this.#list.merge(recordsOf(records, this.now()), this.now());
    } catch (err) {
      if ((err as NodeJS.ErrnoException).code !== 'ENOENT')
        this.#logger.warn({ err }, "bans.json can't be read");
    }
  }

  async stop(): Promise<void> {
    await (this.#timer === undefined ? this.#saving.idle() : this.save());
  }

  /** A host that joins another cluster doesn't bring its bans along. */
  belongTo(clusterId: string): void {
    if (this.#clusterId !== '' && this.#clusterId !== clusterId) {
      this.#list = new BanList();
      this.#digest = undefined;
    }
    this.#clusterId = clusterId;
  }

  get list(): Omit<BanList, 'merge'> {
    return this.#list;
  }

  active(): Ban[] {
    return this.#list.active(this.now());
  }

  digest(): string {
    const records = this.#list.records(this.now());
    if (this.#digest?.count !== records.length)
      this.#digest = { count: records.length, text: digestOfBans(records) };
    return this.#digest.text;
  }

  /** Returns the records that changed the list. */
  merge(records: readonly BanRecord[]): readonly BanRecord[] {
    const news = this.#list.merge(records, this.now());
    if (news.length === 0) return news;
    this.#digest = undefined;
    this.#timer ??= setTimeout(() => void this.save(), saveAfterMs).unref();
    this.emit('news', news);
    return news;
  }

  /** A failure is only logged: the bans are in force all the same. */
  save(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const content = (): object => ({
      format: 1,
      clusterId: this.#clusterId,
      records: rowsOf(this.#list.records(this.now())),
    });
    return this.#saving
      .run(() => this.#write(this.#file, content()))
      .catch((err: unknown) => this.#logger.warn({ err }, "bans.json can't be saved"));
  }
}
