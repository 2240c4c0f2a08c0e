import { hostname } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { type AuditStatus, ignoreDiskFull, type Logger, messageOf, plainText } from '@shoal/common';
import type { SyslogSettings } from '../../../base/config/syslog-settings.js';
import { getJson, updateJson } from '../../../base/store/json.js';
import { sendToSyslog } from '../../../base/syslog/transport.js';
import type { Chain } from '../chain.js';
import { auditPrefix, decodeEntry, keyOf, sequenceOf, viewOf } from '../entries.js';
import { syslogMessage } from './message.js';

export const auditSyslogKey = 'audit-syslog';
const batchSize = 500;
const pollMs = 500;
const longestRetryMs = 15_000;

/** Sends the chain's entries to a syslog server, in order. The log itself is the queue, so nothing waits for it. */
export class SyslogForwarder {
  readonly #chain: Chain;
  readonly #settings: SyslogSettings;
  readonly #logger: Logger;
  /** The number of the last entry that was sent. */
  #sent: number | undefined;
  #error: string | null = null;

  constructor(chain: Chain, settings: SyslogSettings, logger: Logger) {
    this.#chain = chain;
    this.#settings = settings;
    this.#logger = logger;
  }

  /** Why the last attempt failed; null if it didn't. */
  get error(): string | null {
    return this.#error;
  }

  /** `sequence`: the number of the newest entry. */
  view(sequence: number): AuditStatus['syslog'] {
    return {
      url: this.#settings.url,
      pending: Math.max(0, sequence - (this.#sent ?? 0)),
      error: this.#error,
    };
  }

  /** Runs until `signal` aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    let waitMs = 0;
    while (!signal.aborted) {
      try {
        waitMs = (await this.#sendNext(signal)) ? 0 : pollMs;
        if (this.#error !== null) this.#logger.info('audit entries are sent to syslog again');
        this.#error = null;
      } catch (err) {
        if (signal.aborted) return;
        if (this.#error === null) this.#logger.warn({ err }, 'audit entries not sent to syslog; retrying');
        this.#error = plainText(messageOf(err instanceof AggregateError ? err.errors[0] : err));
        waitMs = Math.min(longestRetryMs, Math.max(pollMs, waitMs * 2));
      }
      await delay(waitMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Returns whether more entries are waiting. */
  async #sendNext(signal: AbortSignal): Promise<boolean> {
    const { store } = this.#chain;
    const { sequence } = await this.#chain.state();
    this.#sent ??= Math.min(sequence, (await getJson<number>(store, auditSyslogKey))?.value ?? 0);
    if (this.#sent === sequence) return false;
    const page = await store.list(auditPrefix, { after: keyOf(this.#sent), limit: batchSize });
    const batch = page.filter(({ key }) => (sequenceOf(key) ?? Infinity) <= sequence);
    const host = hostname();
    const messages = batch.map((stored) =>
      syslogMessage(viewOf(decodeEntry(stored)), host, this.#settings.facility),
    );
    await sendToSyslog(this.#settings, messages, signal);
    const sent = sequenceOf(batch.at(-1)?.key ?? '') ?? sequence;
    this.#sent = sent;
    await updateJson(store, auditSyslogKey, () => sent).catch(ignoreDiskFull);
    return sent < sequence;
  }
}
