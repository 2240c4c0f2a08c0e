import { setTimeout as pause } from 'node:timers/promises';
import { type Logger, type LogLine, type ManifestLogPolicy, parseLine } from '@shoal/common';
import { type Destination, type Origin, Sender, type Source } from '@shoal/common/export';
import { otlpLogDestination } from '@shoal/common/otlp';
import { expandRecord, type SpooledLine, type SpooledLog, sentTime } from '../blocks/spooled-lines.js';
import type { CpuThrottle } from '../host/cpu-throttle.js';
import type { SpoolRecord } from '../spool/entry.js';
import type { Spool } from '../spool/spool.js';
import type { ExportSpool } from './export-spool.js';
import { otlpTransport } from './otlp-transport.js';

/** What sending to a collector needs. */
export interface SenderDeps {
  readonly logger: Logger;
  /** This node, and its cluster. */
  readonly origin: () => Pick<Origin, 'cluster'> & { readonly node: string };
  /** The value of a secret; undefined if this node doesn't have it. */
  readonly reveal: (name: string, version: string) => string | undefined;
  readonly throttle: Pick<CpuThrottle, 'delayMs' | 'charge'>;
}

/** Empties a spool. */
export type SpoolSender = Pick<Sender<unknown>, 'state' | 'start' | 'stop'>;

type Records = readonly SpoolRecord<SpooledLog>[];

/** Longest wait for the processor before a batch, because it delays the agent's stop; milliseconds. */
const longestYieldMs = 1000;

/** Sends a service's spool to the policy's collector. Without one, what is left goes to the controller. */
export function createSender(
  service: string,
  queue: ExportSpool,
  { otlp, secrets }: ManifestLogPolicy,
  { logger, origin, reveal, throttle }: SenderDeps,
): SpoolSender {
  const { spool } = queue;
  const senderOf = <T>(
    itemsOf: (records: Records) => readonly T[],
    destination: Destination<T>,
  ): SpoolSender =>
    new Sender({
      name: service,
      data: 'logs',
      source: spoolSource(spool, itemsOf, throttle),
      destination,
      gaps: { count: 0 },
      logger: logger.child({ service }),
      now: Date.now,
      sleep: (ms, signal) => pause(ms, undefined, { signal }).catch(() => undefined),
    });
  if (otlp === undefined)
    return senderOf(
      (records) => records,
      (records, signal) => queue.giveBack(records, signal).then(() => ({})),
    );
  const transport = otlpTransport(otlp, (name) =>
    reveal(name, secrets.find((one) => one.name === name)?.version ?? ''),
  );
  return senderOf(
    (records) => {
      const context = {
        node: origin().node,
        spoolId: spool.idOf(records[0]?.sequence ?? 0),
        parse: otlp.parse ?? true,
      };
      return records.flatMap(expandRecord).map((line) => logLine(line, context));
    },
    (lines, signal) => throttle.charge(() => otlpLogDestination(transport, origin())(lines, signal)),
  );
}

function spoolSource<T>(
  spool: Spool<SpooledLog>,
  itemsOf: (records: Records) => readonly T[],
  throttle: SenderDeps['throttle'],
): Source<T> {
  return {
    // Once the spool is full, the lag of the service's logs is reported.
    backlogMs: 0,
    async take() {
      const records = await spool.read(spool.acked);
      const last = records.at(-1);
      if (last === undefined) return undefined;
      await pause(Math.min(throttle.delayMs, longestYieldMs));
      return { items: throttle.charge(() => itemsOf(records)), done: () => spool.acknowledge(last.sequence) };
    },
  };
}

function logLine(
  { sequence, payload: { t, v, s, l, x, f } }: SpoolRecord<SpooledLine>,
  { node, spoolId, parse }: { readonly node: string; readonly spoolId: string; readonly parse: boolean },
): LogLine {
  const parsed = parse && x !== undefined ? parseLine(x, l, t).fields : {};
  const fields = f === undefined ? parsed : { ...f, ...parsed };
  return {
    node,
    service: v,
    source: s,
    at: sentTime(x, l, t),
    line: l,
    fields,
    cursor: `${spoolId}/${sequence}`,
  };
}
