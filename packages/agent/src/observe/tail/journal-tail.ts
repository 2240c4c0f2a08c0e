import { spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { jsonObject } from '@shoal/common';
import type { Logger } from 'pino';
import { LineSplitter, type SplitLine } from '../../host/line-splitter.js';
import type { Position } from '../spool/entry.js';
import { containerLines } from './container-lines.js';
import type { LineSink, SourceLine } from './line-sink.js';

/** Options of a journal tail. */
export interface JournalTailOptions {
  /** The systemd unit whose messages are read. */
  readonly unit: string;
  /** Reads a container's output instead: see `containerSelection`. */
  readonly container?: readonly string[] | undefined;
  /** Key of this tail's position. */
  readonly key: string;
  readonly sink: LineSink;
  readonly logger: Logger;
  /** Program that prints the journal. Default `journalctl`. */
  readonly command?: string;
  /** Wait before a reader that exited is restarted, milliseconds. Default 2000. */
  readonly restartMs?: number;
}

/** Longest journal entry, bytes. journalctl's JSON may escape every byte of a line. */
const maxEntryBytes = 1024 * 1024;

/** How long to collect entries, milliseconds: processing them one by one costs several times as much. */
const gatherMs = 250;
/** A chunk of this size in bytes means that more is waiting. */
const fullBytes = 32 * 1024;

/** Follows the messages of a unit in the systemd journal, from the cursor of the last accepted line. */
export class JournalTail {
  readonly #options: Required<JournalTailOptions>;
  readonly #abort = new AbortController();
  #running: Promise<void> | undefined;

  constructor(options: JournalTailOptions) {
    this.#options = { command: 'journalctl', container: undefined, restartMs: 2000, ...options };
  }

  start(): void {
    this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort;
    let isReported = false;
    while (!signal.aborted) {
      // `--follow` leaves out earlier boots, and in some versions `--boot=all` doesn't change that.
      const reason = await this.#read([])
        .then(() => this.#read(['--follow']))
        .catch((error: unknown) => String(error));
      if (signal.aborted) return;
      if (!isReported)
        this.#options.logger.warn(
          { unit: this.#options.unit, reason },
          'reading the journal was interrupted; retrying',
        );
      isReported = true;
      await this.#wait(this.#options.restartMs);
    }
  }

  async #wait(ms: number): Promise<void> {
    await pause(ms, undefined, { signal: this.#abort.signal, ref: false }).catch(() => undefined);
  }

  /** Reads until journalctl exits, and returns the reason. */
  async #read(flags: readonly string[]): Promise<string> {
    this.#abort.signal.throwIfAborted();
    const { command, unit, container, key, sink } = this.#options;
    const position = sink.positions(key).get(key);
    const args = journalArguments(unit, position, sink.since, container);
    const isNew = ({ text }: SplitLine) => position === undefined || cursorOf(text) !== position['c'];
    const lineOf = container === undefined ? (entry: string) => journalLine(entry, key) : containerLines(key);
    const child = spawn(command, [...flags, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
    const stop = () => child.kill('SIGTERM');
    this.#abort.signal.addEventListener('abort', stop);
    const ended = new Promise<string>((resolve) => {
      child.on('error', (error) => resolve(error.message));
      child.on('close', (code, signal) => resolve(`journalctl exited with ${code ?? signal}`));
    });
    let complaint = '';
    child.stderr.on('data', (chunk: Buffer) => {
      complaint = `${complaint}${chunk.toString()}`.slice(-500);
    });
    const splitter = new LineSplitter({ limit: maxEntryBytes });
    try {
      for await (const chunk of child.stdout) {
        const lines = splitter
          .push(chunk as Buffer)
          .filter(isNew)
          .flatMap(({ text, isCut }) => (isCut ? cutJournalLine(text, key) : lineOf(text)) ?? []);
        if (lines.length > 0) await sink.append(lines, this.#abort.signal);
        if ((chunk as Buffer).length < fullBytes) await this.#wait(gatherMs);
      }
    } finally {
      child.kill('SIGTERM');
      this.#abort.signal.removeEventListener('abort', stop);
    }
    return `${await ended} ${complaint}`.trim();
  }
}

/**
 * Arguments for journalctl: from the known cursor, or everything since `since` (milliseconds since the
 * epoch). The cursor's own entry is included, because `--after-cursor` skips another one if that entry is gone.
 */
export function journalArguments(
  unit: string,
  position: Position | undefined,
  since: number,
  selection: readonly string[] = [
    '--output-fields=MESSAGE,PRIORITY,SYSLOG_IDENTIFIER,_PID',
    `--unit=${unit}`,
  ],
): string[] {
  const cursor = position?.['c'];
  const from = typeof cursor === 'string' ? `--cursor=${cursor}` : `--since=@${Math.floor(since / 1000)}`;
  return ['--no-tail', '--all', '--quiet', '--output=json', ...selection, from];
}

const levels = ['emergency', 'alert', 'critical', 'error', 'warning', 'notice', 'info', 'debug'];

/** Converts an entry of `journalctl --output=json`; undefined if it has no message or isn't JSON. */
export function journalLine(entry: string, key: string): SourceLine | undefined {
  const fields = jsonObject(entry);
  if (fields === undefined) return undefined;
  const text = messageText(fields['MESSAGE']);
  const cursor = fields['__CURSOR'];
  if (text === undefined || typeof cursor !== 'string') return undefined;
  const level = levels[Number(fields['PRIORITY'])];
  return {
    text,
    at: Math.floor(Number(fields['__REALTIME_TIMESTAMP']) / 1000),
    fields: {
      ...(level === undefined ? {} : { level }),
      ...(typeof fields['SYSLOG_IDENTIFIER'] === 'string' ? { program: fields['SYSLOG_IDENTIFIER'] } : {}),
      ...(typeof fields['_PID'] === 'string' ? { pid: fields['_PID'] } : {}),
    },
    key,
    position: { c: cursor },
  };
}

/** The start of the message, from an entry whose JSON is incomplete. Its cursor may be missing. */
function cutJournalLine(entry: string, key: string): SourceLine {
  const [, text = '', bytes] =
    /"MESSAGE" ?: ?(?:"((?:[^"\\]|\\u\w{4}|\\[^u]){0,65536})|\[([\d, ]*\d))/.exec(entry) ?? [];
  const message = jsonObject(bytes === undefined ? `{"m":"${text}"}` : `{"m":[${bytes}]}`)?.['m'];
  const cursor = cursorOf(entry);
  return { text: messageText(message) ?? '', isCut: true, ...(cursor && { key, position: { c: cursor } }) };
}

function cursorOf(entry: string): string | undefined {
  return /"__CURSOR" ?: ?"([^"]+)"/.exec(entry)?.[1];
}

/** journalctl prints text that isn't UTF-8 as an array of bytes. */
function messageText(message: unknown): string | undefined {
  if (typeof message === 'string') return message;
  if (!Array.isArray(message)) return undefined;
  return Buffer.from(message.filter((byte) => typeof byte === 'number')).toString('utf8');
}
