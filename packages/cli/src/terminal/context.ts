import type { Command } from 'commander';
import { type ControllerClient, withConnection } from '../client/client.js';
import { findTarget } from '../client/find-target.js';
import { outputClosed } from './closed-pipes.js';
import { jsonLine, type Palette, palette, writeTo } from './output/text.js';

/** Flags that every command takes. */
export interface GlobalFlags {
  readonly credentials?: string;
  readonly context?: string;
  readonly json?: boolean;
  readonly verbose?: boolean;
}

/** What a command needs: where and how to print, and a connection to the controller. */
export interface CommandContext {
  readonly json: boolean;
  /** Print every step of a rollout, and all columns of a table. */
  readonly verbose: boolean;
  readonly paint: Palette;
  print(text: string): void;
  /**
   * Prints progress and warnings to standard error, so that they never mix with output that a program reads.
   */
  note(text: string): void;
  /** Prints progress to standard error, unchanged; nothing with `--json`. */
  progress(text: (paint: Palette) => string): void;
  /** Prints one JSON document with `--json`, otherwise the text that `table` returns. */
  show<T>(value: T, table: (value: T) => string): void;
  /**
   * Prints one JSON document per line with `--json` (for streams), otherwise the text that `line` returns.
   */
  showLine<T>(value: T, line: (value: T) => string): void;
  /** Runs `use` with a client that is closed afterwards. */
  withClient<T>(use: (client: ControllerClient) => Promise<T>, options?: { timeoutMs?: number }): Promise<T>;
  /** Aborted by Ctrl-C (or SIGTERM, SIGHUP, a closed standard output), so that a stream ends without an error. */
  readonly interrupted: AbortSignal;
}

function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => controller.abort());
  return AbortSignal.any([controller.signal, outputClosed]);
}

/** The context for one run of a command. */
export function contextOf(command: Command): CommandContext {
  const flags = command.optsWithGlobals<GlobalFlags>();
  const json = flags.json === true;
  const print = (text: string): void => writeTo(process.stdout, text);
  const errorPaint = palette(process.stderr);
  let signal: AbortSignal | undefined;
  return {
    json,
    verbose: flags.verbose === true || process.env['SHOAL_VERBOSE'] === '1',
    paint: palette(process.stdout),
    print,
    note: (text) => writeTo(process.stderr, `${text}\n`),
    progress: (text) => {
      if (!json) writeTo(process.stderr, text(errorPaint));
    },
    show: (value, table) => print(json ? jsonLine(value, 2) : table(value)),
    showLine: (value, line) => print(json ? jsonLine(value) : line(value)),
    withClient: async (use, options) => withConnection(await findTarget(flags), use, options),
    get interrupted() {
      signal ??= interruption();
      return signal;
    },
  };
}

/** Wraps a command's function so that it receives its context first, then its arguments and flags. */
export function action<A extends unknown[]>(
  run: (context: CommandContext, ...args: A) => Promise<void>,
): (...args: [...A, Command]) => Promise<void> {
  return async (...all) => {
    const command = all.pop() as Command;
    await run(contextOf(command), ...(all as unknown as A));
  };
}
