import { rm } from 'node:fs/promises';
import { isExported, type ManifestLogPolicy, messageOf } from '@shoal/common';
import type { SpooledLog } from '../blocks/spooled-lines.js';
import type { ObservedService } from '../model/observed-service.js';
import { Spool } from '../spool/spool.js';
import type { SenderDeps, SpoolSender } from './create-sender.js';
import { exportProblem } from './export-problem.js';
import { ExportSpool, exportFolder, spooledServices } from './export-spool.js';

/** What the exports need. */
export interface LogExportsOptions extends SenderDeps {
  /** Each service's spool gets a folder in it. */
  readonly directory: string;
  /** Size limit of each spool. */
  readonly maxBytes: number;
  /** The spool for the controller. */
  readonly main: Spool<SpooledLog>;
}

/**
 * Sends the logs of services with `logs.otlp` to their collectors. Each service has its own spool, so a collector that is
 * down holds up no other lines. Calls of `update`, `moveSources` and `close` must not overlap.
 */
export class LogExports {
  readonly #options: LogExportsOptions;
  readonly #queues = new Map<string, ExportSpool>();
  readonly #senders = new Map<string, { readonly settings: string; readonly sender: SpoolSender }>();
  /** Why a service's new setting isn't in effect. */
  readonly #errors = new Map<string, string>();
  #exported: ReadonlyMap<string, ObservedService> = new Map();

  private constructor(options: LogExportsOptions) {
    this.#options = options;
  }

  /** Opens the spools of earlier runs, and deletes those that are no longer used. */
  static async open(options: LogExportsOptions): Promise<LogExports> {
    const opened = new LogExports(options);
    for (const service of await spooledServices(options.directory)) {
      const { spool, sources } = await opened.#open(service);
      if (sources.length > 0 || spool.acked < spool.last) continue;
      opened.#queues.delete(service);
      await spool.close();
      await rm(exportFolder(options.directory, service), { recursive: true, force: true });
    }
    return opened;
  }

  /** Where a source's lines and positions are saved now. Undefined: in the controller's spool. */
  spoolOf(service: string, source: string): Spool<SpooledLog> | undefined {
    const queue = this.#queues.get(service);
    return queue?.holds(source) ? queue.spool : undefined;
  }

  /** Gives each spool the destination that these services name. Then call `moveSources`. */
  async update(services: readonly ObservedService[]): Promise<void> {
    this.#exported = new Map(
      services.filter(({ logPolicy }) => logPolicy?.otlp).map((one) => [one.service, one]),
    );
    this.#errors.clear();
    for (const service of new Set([...this.#exported.keys(), ...this.#queues.keys()])) {
      const policy = this.#exported.get(service)?.logPolicy ?? { secrets: [] };
      await this.#send(service, policy).catch((error: unknown) => this.#failed(service, error));
    }
  }

  /** Whether `moveSources` will give a source another spool. Stop reading it first. */
  mustMove(service: string, source: string): boolean {
    const isWanted = isExported(this.#exported.get(service)?.logPolicy, source);
    return this.#queues.get(service)?.holds(source) === !isWanted;
  }

  async moveSources(): Promise<void> {
    for (const [service, queue] of this.#queues) {
      const observed = this.#exported.get(service)?.logs.map(({ source }) => source) ?? [];
      for (const source of new Set([...queue.sources, ...observed])) {
        if (!this.mustMove(service, source)) continue;
        const move = queue.holds(source) ? queue.release(source) : queue.hold(source);
        await move.catch((error: unknown) => this.#failed(service, error));
      }
    }
  }

  /** What is wrong, for people, by service. */
  problems(): ReadonlyMap<string, string> {
    const problems = new Map(this.#errors);
    for (const service of this.#exported.keys()) {
      const state = this.#senders.get(service)?.sender.state;
      const problem =
        state && exportProblem(state, this.#queues.get(service)?.spool.hasRoom ?? true, Date.now());
      if (problem !== undefined) problems.set(service, problem);
    }
    return problems;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#senders.values()].map(({ sender }) => sender.stop()));
    for (const { spool } of this.#queues.values()) await spool.close();
  }

  async #open(service: string): Promise<ExportSpool> {
    const { directory, maxBytes, logger, main } = this.#options;
    const spool = await Spool.open<SpooledLog>({
      directory: exportFolder(directory, service),
      maxBytes,
      logger,
    });
    const queue = new ExportSpool(service, spool, main);
    this.#queues.set(service, queue);
    return queue;
  }

  async #send(service: string, policy: ManifestLogPolicy): Promise<void> {
    const settings = JSON.stringify([policy.otlp, policy.secrets]);
    const running = this.#senders.get(service);
    if (running?.settings === settings) return;
    const queue = this.#queues.get(service) ?? (await this.#open(service));
    // Loaded on demand, because most agents never need OpenTelemetry's libraries.
    const { createSender } = await import('./create-sender.js');
    await running?.sender.stop();
    const sender = createSender(service, queue, policy, this.#options);
    this.#senders.set(service, { settings, sender });
    sender.start();
  }

  #failed(service: string, error: unknown): void {
    this.#options.logger.error({ service, err: error }, 'changing the destination of logs failed');
    this.#errors.set(
      service,
      `the destination of its logs couldn't be changed: ${messageOf(error)}. Correct that, and restart the agent`,
    );
  }
}
