import {
  type AuditCheck,
  type AuditEntry,
  type AuditStatus,
  createNotice,
  ignoreDiskFull,
  type Logger,
  type Notice,
  type OperationInput,
  SerialQueue,
  ShoalError,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { RetentionConfig } from '../../base/config/base-config.js';
import type { SyslogSettings } from '../../base/config/syslog-settings.js';
import { createAuditLog } from './audit.js';
import { pruneAudit } from './audit-retention.js';
import type { Chain } from './chain.js';
import type { ChainedStore } from './chained-store.js';
import { followAudit } from './search.js';
import { SyslogForwarder } from './syslog/forwarder.js';
import { type Verification, verifyChain, verifyHead } from './verify.js';

const everyMs = 3_600_000;
const subject = { kind: 'controller', name: '' } as const;

/** What the keeper needs. */
export interface AuditKeeperDeps extends ChainedStore {
  readonly retention: RetentionConfig;
  readonly syslog?: SyslogSettings;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Checks and prunes the audit log at the start and every hour, and forwards it to syslog. */
export class AuditKeeper {
  readonly #deps: AuditKeeperDeps;
  /** A check would take pruning for damage, so they take turns. */
  readonly #queue = new SerialQueue();
  readonly #stopping = new AbortController();
  #forwarder: SyslogForwarder | undefined;
  #forwarding: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #check: AuditCheck | null = null;

  constructor(deps: AuditKeeperDeps) {
    this.#deps = deps;
  }

  /** Doesn't wait for the first check. */
  start(): void {
    const { chain, syslog, logger, now } = this.#deps;
    if (ShoalError.is(chain)) {
      const text = `New entries aren't chained or sent to syslog, because ${chain.message}`;
      const problems = [{ kind: 'key', from: 0, to: 0, text }] as const;
      this.#check = { at: now(), entries: 0, imported: 0, head: '', problems, accepted: 0 };
      return;
    }
    if (syslog !== undefined) this.#forwarder = new SyslogForwarder(chain, syslog, logger);
    this.#forwarding = this.#forwarder?.run(this.#stopping.signal);
    const maintain = () => void this.#queue.run(() => this.#maintain(chain));
    this.#timer = setInterval(maintain, everyMs);
    maintain();
  }

  /** Ends followers and checks, so that the servers don't wait for them. */
  interrupt(): void {
    this.#stopping.abort(new ShoalError('controller-stopping', 'The controller is stopping'));
  }

  async stop(): Promise<void> {
    this.interrupt();
    clearInterval(this.#timer);
    await Promise.all([this.#queue.idle(), this.#forwarding, createAuditLog(this.#deps.store).flush()]);
  }

  async #maintain(chain: Chain): Promise<void> {
    const { retention, logger, now } = this.#deps;
    const { signal } = this.#stopping;
    try {
      await chain.importEarlier().catch(ignoreDiskFull);
      const { check, bytes } = await this.#verify(chain);
      if (check.problems.length > 0) logger.error(check, 'audit log failed its check');
      else logger.info({ entries: check.entries, head: check.head }, 'audit log checked');
      const removed = await pruneAudit(chain, { retention, bytes, now: now() }, signal);
      if (removed > 0) logger.info({ removed }, 'old audit records deleted');
    } catch (err) {
      if (!signal.aborted) logger.error({ err }, 'audit log not checked or not pruned');
    }
  }

  async #verify(chain: Chain): Promise<Verification & { readonly check: AuditCheck }> {
    const found = await verifyChain(chain, this.#stopping.signal);
    this.#check = { at: this.#deps.now(), ...found.check };
    return { ...found, check: this.#check };
  }

  #chain(): Chain {
    const { chain } = this.#deps;
    if (ShoalError.is(chain)) throw chain;
    return chain;
  }

  /** Checks the whole chain now, and that it contains `head`. A mistyped head raises no notice. */
  verify(head?: string): Promise<AuditCheck> {
    return this.#queue.run(async () => {
      const missing = head === undefined ? [] : await verifyHead(this.#chain(), head.trim());
      const { check } = await this.#verify(this.#chain());
      return { ...check, problems: [...missing, ...check.problems] };
    });
  }

  /** Records the current problems in the log and stops reporting them, so that new ones stand out. */
  accept(reason: string, actor: Actor): Promise<AuditCheck> {
    const { store, now } = this.#deps;
    return this.#queue.run(async () => {
      const chain = this.#chain();
      const { check, outside } = await this.#verify(chain);
      if (check.problems.length === 0)
        throw new ShoalError('audit-intact', 'The audit log is intact, so there is nothing to accept');
      const strays = await Promise.all(outside.map((key) => store.get(key)));
      const input = { problems: check.problems.map(({ text }) => text), reason };
      await createAuditLog(store).record({
        at: now(),
        actor,
        operation: 'audit.damage',
        input,
        outcome: 'ok',
      });
      for (const stray of strays) if (stray !== undefined) await chain.import([stray]);
      const findings = check.problems.map(({ text, ...finding }) => finding);
      const accepted = [...(await chain.state()).accepted, ...findings];
      await chain.commit({ writes: [] }, [], { accepted, lostAt: undefined });
      return (await this.#verify(chain)).check;
    });
  }

  /** New entries, until `signal` aborts or the controller stops. */
  async *follow(input: OperationInput<'audit.follow'>, signal: AbortSignal): AsyncGenerator<AuditEntry> {
    // After a restore, the caller's number can be ahead.
    const after = Math.min(input.after ?? Infinity, (await this.#chain().state()).sequence);
    yield* followAudit(
      this.#deps.store,
      { ...input, after },
      AbortSignal.any([signal, this.#stopping.signal]),
    );
  }

  async status(): Promise<AuditStatus> {
    const { chain } = this.#deps;
    const sequence = ShoalError.is(chain) ? 0 : (await chain.state()).sequence;
    return { sequence, check: this.#check, syslog: this.#forwarder?.view(sequence) ?? null };
  }

  notices(): Notice[] {
    const notices: Notice[] = [];
    const problem = this.#check?.problems[0];
    if (problem !== undefined) {
      const text = `The audit log failed its check. ${problem.text}`;
      const actions = [
        { code: 'verify-audit', text: 'Show all problems', command: 'shoal audit verify', link: '/audit' },
      ];
      notices.push(createNotice({ code: 'audit-damaged', severity: 'critical', subject, text, actions }));
    }
    const error = this.#forwarder?.error ?? null;
    if (error !== null) {
      const text = `Audit entries can't be sent to syslog: ${error}. They are kept and will be sent later`;
      notices.push(createNotice({ code: 'audit-syslog-failing', subject, text }));
    }
    return notices;
  }
}
