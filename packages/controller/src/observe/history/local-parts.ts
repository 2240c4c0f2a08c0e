import { rm } from 'node:fs/promises';
import { ShoalError, ShutdownStack } from '@shoal/common';
import { openTelemetry, type Telemetry, type TelemetryDeps } from '../telemetry/open-telemetry.js';
import { type CopyName, copiesIn, directoryOf, newestParts, type PartName } from './history-directory.js';
import {
  answers,
  type Inventory,
  inventoryOf,
  type Kind,
  type PartQueries,
  type PartQuery,
  type Topic,
} from './queries.js';

interface Part {
  readonly name: PartName;
  readonly telemetry: Telemetry;
}

/** The parts of the history on this controller's disk: its own, and copies of others. */
export class LocalParts {
  readonly #deps: TelemetryDeps;
  readonly #own: Part;
  /** By directory. */
  readonly #copies = new Map<string, Part & { readonly stops: ShutdownStack }>();

  constructor(deps: TelemetryDeps, own: Part) {
    this.#deps = deps;
    this.#own = own;
  }

  /** Opens new copies. Deletes those that were replaced, or that retention has emptied. */
  async refresh(): Promise<void> {
    const { dataDir } = this.#deps.config;
    const all = await copiesIn(dataDir);
    const newest = newestParts(all);
    for (const name of newest) await this.#open(name);
    for (const name of all) {
      const directory = directoryOf(dataDir, name);
      const copy = this.#copies.get(directory);
      if (newest.includes(name) && copy !== undefined && bytesOf(copy.telemetry) > 0) continue;
      this.#copies.delete(directory);
      await copy?.stops.stop();
      await rm(directory, { recursive: true, force: true });
    }
  }

  async #open(name: CopyName): Promise<void> {
    const { config, logger } = this.#deps;
    const dataDir = directoryOf(config.dataDir, name);
    if (this.#copies.has(dataDir)) return;
    const stops = new ShutdownStack(logger);
    try {
      const telemetry = await openTelemetry({ ...this.#deps, config: { ...config, dataDir } }, stops);
      this.#copies.set(dataDir, { name, telemetry, stops });
    } catch (error) {
      await stops.stop();
      throw error;
    }
  }

  get #all(): readonly Part[] {
    return [...this.#copies.values(), this.#own];
  }

  /** What each part has. The controller's own part is the last. */
  inventories(topic: Topic): (PartName & Inventory)[] {
    return this.#all.map(({ name, telemetry }) => ({ ...name, ...inventoryOf(telemetry, topic) }));
  }

  answer<K extends Kind>({ id, kind, input }: PartQuery<K>): AsyncIterable<PartQueries[K]['piece']> {
    const part = this.#all.findLast(({ name }) => name.id === id);
    if (part === undefined)
      throw new ShoalError('telemetry-closed', 'These logs and metrics were just deleted');
    return answers[kind](part.telemetry, input, this.#deps.now());
  }

  async close(): Promise<void> {
    for (const { stops } of this.#copies.values()) await stops.stop();
  }
}

function bytesOf({ logs, stats, traffic }: Telemetry): number {
  return logs.bytes + stats.bytes + traffic.bytes;
}
