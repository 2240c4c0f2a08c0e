import { type ChildProcess, spawn } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { jsonObject, ShoalError } from '@shoal/common';

/** How a process ended. Exactly one of the two is set. */
export interface ProcessExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** How a process ended, to follow its name: `was killed by SIGKILL`, `exited with code 1`. */
export function endWords({ code, signal }: ProcessExit): string {
  return signal === null ? `exited with code ${code}` : `was killed by ${signal}`;
}

/** One process of the demo. */
export interface DemoProcess {
  readonly name: string;
  /** Arguments of the command. */
  readonly args: readonly string[];
  /** Resolves when the process ends, with the last lines of its log. */
  readonly ended: Promise<ProcessExit & { readonly tail: readonly string[] }>;
  /** Waits for a log record (pino JSON) with this field, and this value if given. Past records count. */
  waitForField(field: string, value?: string): Promise<string>;
  /** Stops the process gracefully. Resolves when it has ended. */
  stop(): Promise<void>;
}

/**
 * The command line of this program. An installed command names itself in SHOAL_COMMAND, because it starts
 * Node with its own settings (deploy/debian/shoal/shoal.sh).
 */
function commandLine(): [string, ...string[]] {
  const installed = process.env['SHOAL_COMMAND'];
  if (installed !== undefined) return [installed];
  return [
    process.execPath,
    process.argv[1] ?? fileURLToPath(new URL('../../../bin/shoal.js', import.meta.url)),
  ];
}

const keptLines = 20;

function fieldOf(line: string, field: string): string | undefined {
  if (!line.includes(field)) return undefined;
  const value = jsonObject(line)?.[field];
  return typeof value === 'string' ? value : undefined;
}

function onceEnded(child: ChildProcess): Promise<ProcessExit> {
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => resolve({ code, signal }));
  });
}

/**
 * Starts `shoal ARGS` as a separate process that logs to `logFile`. It watches the pipe to its standard
 * input, so it ends whenever this process does.
 */
export function startProcess(name: string, args: readonly string[], logFile: string): DemoProcess {
  const [program, ...before] = commandLine();
  const child = spawn(program, [...before, ...args], {
    // In its own process group, so that Ctrl-C reaches only the demo, which then stops its processes in
    // order.
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe'],
    env: { ...process.env, SHOAL_END_WITH_PARENT: '1' },
  });
  const log = createWriteStream(logFile, { flags: 'a' });
  const seen: string[] = [];
  const waiting: { field: string; value: string | undefined; found: (value: string) => void }[] = [];
  const take = (line: string): void => {
    log.write(`${line}\n`);
    seen.push(line);
    if (seen.length > 1000) seen.shift();
    for (const wait of waiting) {
      const value = fieldOf(line, wait.field);
      if (value !== undefined && value === (wait.value ?? value)) wait.found(value);
    }
  };
  for (const stream of [child.stdout, child.stderr]) createInterface({ input: stream }).on('line', take);
  const ended = onceEnded(child).then((end) => {
    log.end();
    return { ...end, tail: seen.slice(-keptLines) };
  });
  return {
    name,
    args,
    ended,
    waitForField: (field, value) => {
      for (const line of seen) {
        const there = fieldOf(line, field);
        if (there !== undefined && there === (value ?? there)) return Promise.resolve(there);
      }
      return new Promise((found) => waiting.push({ field, value, found }));
    },
    async stop() {
      if (child.exitCode === null && child.signalCode === null) child.kill('SIGTERM');
      await ended;
    },
  };
}

/** Rejects if a process ends before `work` is done, with the last lines of its log. */
export async function unlessEnded<T>(processes: readonly DemoProcess[], work: Promise<T>): Promise<T> {
  const failure = processes.map(async (p) => {
    const end = await p.ended;
    throw new ShoalError('demo-process-ended', `${p.name} ${endWords(end)}:\n${end.tail.join('\n')}`);
  });
  return await Promise.race([work, ...failure]);
}
