import { join } from 'node:path';
import { createLogger, type LogSource, noRedactor, type Redactor } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { expandRecord, type SpooledLog } from './blocks/spooled-lines.js';
import { LogCollector } from './log-collector.js';
import type { Position } from './spool/entry.js';
import { Spool } from './spool/spool.js';
import { CountedPositions } from './traffic/counted-positions.js';
import { Traffic } from './traffic/traffic.js';

/** A running collector of the service `web`. */
export interface Collecting {
  readonly collector: LogCollector;
  readonly spool: Spool<SpooledLog>;
  readonly counted: CountedPositions;
  /** The agent's own warnings. */
  readonly warnings: readonly string[];
  /** Waits for an entry that ends with `last`, and returns all in the spool, also those of earlier runs. */
  upTo(last: string): Promise<string[]>;
  requests(): number;
  stop(): Promise<void>;
}

/** Collects a source into the spool in `directory`. */
export async function collect(
  t: Test,
  directory: string,
  source: Omit<LogSource, 'source'>,
  given: { readonly redactor?: Redactor; readonly places?: ReadonlyMap<string, Position> } = {},
): Promise<Collecting> {
  const warnings: string[] = [];
  const logger = createLogger({
    name: 'test',
    level: 'warn',
    destination: { write: (line) => warnings.push(line) },
  });
  const spool = await Spool.open<SpooledLog>({
    directory: join(directory, 'spool'),
    maxBytes: 1e8,
    syncIntervalMs: 10,
    logger,
  });
  const [traffic, counted] = [new Traffic(), new CountedPositions(given.places)];
  const collector = new LogCollector({
    spool,
    logger,
    traffic,
    counted,
    redactor: () => given.redactor ?? noRedactor,
  });
  const stop = async () => {
    await collector.stop();
    await spool.close();
  };
  t.teardown(stop);
  await collector.update([{ service: 'web', logs: [{ source: 'log', ...source }], metrics: [] }]);
  const texts: string[] = [];
  const upTo = async (last: string) => {
    await until(`the entry ${last}`, async () => {
      for (const { payload } of (await spool.read(texts.length)).flatMap(expandRecord)) texts.push(payload.l);
      return texts.some((text) => text.endsWith(last));
    });
    return [...texts];
  };
  const requests = () => traffic.window('web', Date.now() - 60_000, Date.now() + 1000)?.requests ?? 0;
  return { collector, spool, counted, warnings, upTo, requests, stop };
}
