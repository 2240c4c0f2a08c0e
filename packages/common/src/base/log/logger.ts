import type { Bindings, ChildLoggerOptions, DestinationStream, Logger } from 'pino';
import { isSecretName } from '../config/describe-mistake.js';
import { loadPino } from '../lazy.js';
import { limitDiskErrors, outputFile } from './full-disk.js';

export type { Logger } from 'pino';

/** How a process logs. */
export interface LoggerOptions {
  /** Part of every record: `agent`, `controller`. */
  readonly name: string;
  /** `trace`, `debug`, `info` (default), `warn`, `error`, `fatal`, `silent`. */
  readonly level?: string;
  /** Default: standard output. */
  readonly destination?: DestinationStream;
  /** Removes secrets from each line. Default: unchanged. */
  readonly redact?: (line: string) => string;
}

const maxDepth = 6;

/**
 * Creates a logger that writes JSON lines (pino) without secrets: members named like a token, secret,
 * password, passphrase, key, authorization, cookie or credential become `[redacted]`, at any depth, also in
 * child loggers.
 */
export function createLogger(options: LoggerOptions): Logger {
  const { redact: redactLine, destination = outputFile() } = options;
  const settings = {
    hooks: { logMethod: limitDiskErrors(), ...(redactLine === undefined ? {} : { streamWrite: redactLine }) },
    name: options.name,
    level: options.level ?? 'info',
    timestamp: () => `,"time":"${new Date().toISOString()}"`,
    formatters: {
      level: (label: string) => ({ level: label }),
      log: (record: Record<string, unknown>) => redactMembers(record, 0),
    },
  };
  const { pino } = loadPino();
  const logger: Logger = destination === undefined ? pino(settings) : pino(settings, destination);
  // pino doesn't apply formatters to the bindings of child loggers. They inherit this override from their
  // parent.
  const child = logger.child;
  const redactingChild = function (
    this: Logger,
    bindings: Bindings,
    childOptions?: ChildLoggerOptions,
  ): Logger {
    return Reflect.apply(child, this, [redactMembers(bindings, 0), childOptions]) as Logger;
  };
  Object.defineProperty(logger, 'child', { value: redactingChild, configurable: true, writable: true });
  return logger;
}

function redactMembers(members: Record<string, unknown>, depth: number): Record<string, unknown> {
  const kept: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(members)) {
    kept[name] = isSecretName(name) && value !== undefined ? '[redacted]' : redact(value, depth + 1);
  }
  return kept;
}

function redact(value: unknown, depth: number): unknown {
  if (Array.isArray(value))
    return depth > maxDepth ? '[too deep]' : value.map((item) => redact(item, depth + 1));
  // Only plain objects. pino serializes errors, and other objects have toJSON.
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  return depth > maxDepth ? '[too deep]' : redactMembers(value as Record<string, unknown>, depth);
}
