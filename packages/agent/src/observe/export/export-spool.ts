import { join } from 'node:path';
import { lineCount, listIfExists } from '@shoal/common';
import type { SpooledLog } from '../blocks/spooled-lines.js';
import type { Position, SpoolRecord } from '../spool/entry.js';
import { savedPositions } from '../spool/recover.js';
import { movePositions } from '../spool/segment.js';
import type { Spool } from '../spool/spool.js';

type Positions = ReadonlyMap<string, Position>;

const folderPrefix = 'otlp-';
/** Starts the keys that mark the sources whose positions are in the export's spool. */
const heldPrefix = 'held ';

/**
 * The spool in which a service's lines wait for its collector. A source's positions are saved with its lines, so they move
 * between this spool and the controller's. One write to this spool decides which of them is valid, also after a crash.
 */
export class ExportSpool {
  readonly spool: Spool<SpooledLog>;
  readonly #service: string;
  readonly #main: Spool<SpooledLog>;
  /** Under this key, the controller's spool saves the last record that it took over. */
  readonly #returnedKey: string;

  /** `main`: the spool for the controller. */
  constructor(service: string, spool: Spool<SpooledLog>, main: Spool<SpooledLog>) {
    this.spool = spool;
    this.#service = service;
    this.#main = main;
    this.#returnedKey = `returned ${service}`;
    spool.acknowledge(this.#returned);
  }

  /** The sources whose lines go here. */
  get sources(): readonly string[] {
    return heldSources(this.spool.positions);
  }

  holds(source: string): boolean {
    return this.spool.positions.has(heldPrefix + source);
  }

  /** Takes a source over from the controller's spool. Nothing may read the source meanwhile. */
  async hold(source: string): Promise<void> {
    await this.#main.sync();
    await this.spool.mark({
      ...copyOf(this.#service, source, this.#main.positions, this.spool.positions),
      [heldPrefix + source]: {},
    });
  }

  /** Undoes `hold`. */
  async release(source: string): Promise<void> {
    await this.spool.sync();
    await this.#main.mark(copyOf(this.#service, source, this.spool.positions, this.#main.positions));
    await this.#main.sync();
    await this.spool.mark({ [heldPrefix + source]: null });
    await this.spool.sync();
  }

  /** Passes records to the controller's spool, each once. Waits while that is full. */
  async giveBack(records: readonly SpoolRecord<SpooledLog>[], signal: AbortSignal): Promise<void> {
    const inputs = records
      .filter(({ sequence }) => sequence > this.#returned)
      .map(({ sequence, payload }) => ({
        payload,
        count: 'l' in payload ? 1 : lineCount(payload),
        key: this.#returnedKey,
        position: { spool: this.spool.id, sequence },
      }));
    await this.#main.append(inputs, signal);
    await this.#main.sync();
  }

  get #returned(): number {
    const { spool, sequence } = this.#main.positions.get(this.#returnedKey) ?? {};
    return spool === this.spool.id ? Number(sequence) : 0;
  }
}

function heldSources(positions: Positions): string[] {
  return [...positions.keys()]
    .filter((key) => key.startsWith(heldPrefix))
    .map((key) => key.slice(heldPrefix.length));
}

/** The changes that give `to` a source's positions in `from`. Their keys are `KIND:SERVICE/SOURCE`, for files with `:ID`. */
function copyOf(
  service: string,
  source: string,
  from: Positions,
  to: Positions,
): Record<string, Position | null> {
  const keys = [...to.keys(), ...from.keys()].filter((key) => key.split(':')[1] === `${service}/${source}`);
  return Object.fromEntries(keys.map((key) => [key, from.get(key) ?? null]));
}

/** Where a service's spool is. `spools`: the directory with all of them. */
export function exportFolder(spools: string, service: string): string {
  return join(spools, folderPrefix + service);
}

/** The services that have a spool. */
export async function spooledServices(spools: string): Promise<string[]> {
  return (await listIfExists(spools))
    .filter((name) => name.startsWith(folderPrefix))
    .map((name) => name.slice(folderPrefix.length));
}

/** How far all sources were read, whatever their destination, without changing a spool. Undefined if there is none. */
export async function savedLogPositions(spools: string): Promise<Positions | undefined> {
  const all = await savedPositions(join(spools, 'logs'));
  if (all === undefined) return undefined;
  for (const service of await spooledServices(spools)) {
    const own = (await savedPositions(exportFolder(spools, service))) ?? new Map();
    for (const source of heldSources(own)) movePositions(all, copyOf(service, source, own, all));
  }
  return all;
}
