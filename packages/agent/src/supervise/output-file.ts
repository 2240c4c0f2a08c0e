import { spawn } from 'node:child_process';
import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  watch,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { noRedactor, type Redactor } from '@shoal/common';
import { LineSplitter } from '../host/line-splitter.js';
import { isLost } from '../host/mirrored-file.js';
import { hideUrlTokens } from '../host/url-tokens.js';

/** Disk space is released after reading this many bytes. */
const releaseBytes = 4 * 1024 * 1024;
const blockBytes = 4096;
const positionBytes = 20;
/** Wait to read several lines together, in milliseconds. */
const gatherMs = 50;
const keptLines = 40;
const pollMs = 1000;

/**
 * The output file of a child process. It isn't a pipe, because the next write to that would kill the process
 * if the agent has died. The position is stored next to the file, so the next agent continues there. Data
 * that was read is punched out, so the file uses only a few megabytes.
 */
export class OutputFile {
  readonly #fd: number;
  readonly #positionFd: number;
  readonly #stopWatching: () => void;
  readonly #splitter: LineSplitter;
  readonly #onLine: (line: string) => void;
  readonly #redactor: () => Redactor;
  readonly #buffer = Buffer.alloc(64 * 1024);
  readonly #recent: string[] = [];
  /** Where the next read starts. */
  #position: number;
  /** Everything before it was released. */
  #released = 0;
  #timer: NodeJS.Timeout | undefined;
  #closed = false;

  /** `redactor`: long lines aren't split within its secrets. Default: there are none. */
  constructor(path: string, onLine: (line: string) => void, redactor: () => Redactor = () => noRedactor) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    this.#fd = openSync(path, constants.O_RDWR | constants.O_APPEND | constants.O_CREAT, 0o600);
    // Reading from the start would repeat every line, and all the space that was released.
    const isSkipped = isLost(`${path}.position`);
    this.#positionFd = openSync(`${path}.position`, constants.O_RDWR | constants.O_CREAT, 0o600);
    const noted = isSkipped ? fstatSync(this.#fd).size : Number(readFileSync(this.#positionFd, 'utf8'));
    this.#position = Number.isInteger(noted) && noted <= fstatSync(this.#fd).size ? noted : 0;
    try {
      this.#note(this.#position);
    } catch {
      // A full disk must not keep the service from starting.
    }
    this.#splitter = new LineSplitter({ splitBetween: redactor });
    this.#onLine = onLine;
    this.#redactor = redactor;
    this.#stopWatching = watchFile(path, () => this.#schedule());
    this.#schedule();
  }

  /** For the child's stdout and stderr; opened for appending. */
  get descriptor(): number {
    return this.#fd;
  }

  /** The last lines, oldest first, without secrets and the tokens in URLs. */
  recent(): readonly string[] {
    this.drain();
    return this.#recent.map((line) => hideUrlTokens(this.#redactor().text(line)));
  }

  /** Reads everything available. */
  drain(): void {
    if (this.#closed) return;
    let read = 0;
    do {
      read = readSync(this.#fd, this.#buffer, 0, this.#buffer.length, this.#position);
      this.#position += read;
      for (const { text } of this.#splitter.push(this.#buffer.subarray(0, read))) this.#take(text);
    } while (read > 0);
    this.#note(this.#position - this.#splitter.pendingBytes);
    this.#release();
  }

  /** The process has exited: reads the rest and empties the file. */
  reset(): void {
    this.drain();
    const rest = this.#splitter.flush();
    if (rest !== undefined) this.#take(rest.text);
    this.#recent.length = 0;
    this.#position = 0;
    this.#released = 0;
    ftruncateSync(this.#fd);
    this.#note(0);
  }

  close(): void {
    if (this.#closed) return;
    this.drain();
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#stopWatching();
    closeSync(this.#fd);
    closeSync(this.#positionFd);
  }

  #note(position: number): void {
    writeSync(this.#positionFd, `${position}`.padEnd(positionBytes), 0);
  }

  #take(line: string): void {
    if (this.#recent.push(line) > keptLines) this.#recent.shift();
    this.#onLine(line);
  }

  #schedule(): void {
    if (this.#timer !== undefined || this.#closed) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.drain();
    }, gatherMs);
  }

  /**
   * Releases disk space. Unlike truncating, punching a hole is safe while a process writes. If that isn't
   * possible, the file just grows.
   */
  #release(): void {
    if (this.#position - this.#released < releaseBytes) return;
    const end = this.#position - (this.#position % blockBytes);
    const range = ['--offset', String(this.#released), '--length', String(end - this.#released)];
    this.#released = end;
    // Pass the open file: a path or file descriptor number might refer to another file by the time the tool
    // uses it.
    const tool = spawn('fallocate', ['--punch-hole', ...range, '/proc/self/fd/3'], {
      stdio: ['ignore', 'ignore', 'ignore', this.#fd],
    });
    tool.on('error', () => {});
    tool.unref();
  }
}

/**
 * Calls `changed` when the file changes, or every second if no watches are left. Returns a function that
 * stops this.
 */
function watchFile(path: string, changed: () => void): () => void {
  const poll = () => {
    const timer = setInterval(changed, pollMs).unref();
    return () => clearInterval(timer);
  };
  try {
    const watcher = watch(path, { persistent: false }, changed);
    let end = () => watcher.close();
    watcher.on('error', () => {
      watcher.close();
      end = poll();
    });
    return () => end();
  } catch {
    return poll();
  }
}

/** Whether this is the whole content of a file `NAME.out.position`. */
export function isWholePosition(bytes: Buffer): boolean {
  return bytes.length === positionBytes && /^\d+ *$/.test(bytes.toString());
}
