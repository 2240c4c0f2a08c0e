import { cursorSeries, type LogLine, missingHistoryText, type OperationInput } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';

/** Lines that the controller received this long before an interruption may not have arrived, ms. */
const inTransitMs = 60_000;
/** The controller returns missed lines of up to an hour, ms. */
const longestMs = 3_600_000;

/**
 * Prints log lines until Ctrl-C. After an interruption, it continues with the lines that the controller has
 * received in the meantime. `now`: ms on a clock that is never set.
 */
export async function followLogs(
  context: Pick<CommandContext, 'interrupted' | 'note'>,
  client: Pick<ControllerClient, 'call' | 'watch'>,
  input: OperationInput<'log.watch'>,
  show: (line: LogLine) => void,
  now: () => number = () => performance.now(),
): Promise<void> {
  const connect = (): Promise<unknown> => client.call('whoami.get', {});
  // Fails if the controller can't be reached now.
  await connect();
  const startedAt = now();
  /** The last line of each series: its cursors grow in the order in which lines arrive. */
  const shown = new Map<string, string>();
  let before: ReadonlyMap<string, string> | undefined;
  let connectedUntil = startedAt;
  async function* open(): AsyncGenerator<LogLine> {
    const isFirst = before === undefined;
    // Otherwise, each attempt would look like a connection without lines.
    if (!isFirst) await connect();
    const missedMs = Math.ceil(now() - Math.max(startedAt, connectedUntil - inTransitMs));
    const arrivedWithin = Math.min(missedMs, longestMs);
    before = new Map(shown);
    try {
      yield* client.watch('log.watch', isFirst ? input : { ...input, arrivedWithin }, context.interrupted);
    } finally {
      connectedUntil = now();
    }
  }
  await keepFollowing(context, open, (line) => {
    const { cursor, missing } = line;
    const series = cursorSeries(line);
    if (missing !== undefined) context.note(missingHistoryText(missing, 'log lines'));
    if (cursor <= (before?.get(series) ?? '')) return;
    if (cursor > (shown.get(series) ?? '')) shown.set(series, cursor);
    show(line);
  });
}
