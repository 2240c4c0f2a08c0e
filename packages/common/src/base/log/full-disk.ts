import { appendFileSync, fstatSync } from 'node:fs';
import type { DestinationStream, LogFn, Logger } from 'pino';
import { messageOf } from '../errors/message-of.js';
import { ignoreDiskFull, isDiskFull } from '../files/disk-space.js';

const repeatMs = 60_000;

/**
 * A hook for pino that logs each message about a full disk once a minute, without its stack. Writes are
 * retried every few seconds, and the log is often on the same disk.
 */
export function limitDiskErrors(): (this: Logger, args: Parameters<LogFn>, log: LogFn) => void {
  const loggedAt = new Map<unknown, number>();
  return function (args, log) {
    const [record, message] = args as [{ err?: unknown } | undefined, string];
    if (!isDiskFull(record?.err)) return log.apply(this, args);
    const now = performance.now();
    if (now - (loggedAt.get(message) ?? -repeatMs) < repeatMs) return;
    loggedAt.set(message, now);
    log.call(this, { ...record, err: undefined, reason: messageOf(record?.err) }, message);
  };
}

/**
 * Standard output, if it is a file. Lines that don't fit on its disk are dropped, where pino's own
 * destination would throw.
 */
export function outputFile(): DestinationStream | undefined {
  if (!fstatSync(1).isFile()) return undefined;
  return {
    write(line) {
      try {
        appendFileSync(1, line);
      } catch (thrown) {
        ignoreDiskFull(thrown);
      }
    },
  };
}
