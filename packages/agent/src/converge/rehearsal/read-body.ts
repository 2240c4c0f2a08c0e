import type { IncomingMessage } from 'node:http';
import { isStream } from '../../observe/traffic/body-of-line.js';

/** The body of an answer, as far as it was read. */
export interface Body {
  /** The media type, without parameters; empty: none. */
  readonly type: string;
  /** `stalled`: it didn't end in time. `unread`: it is a stream or a big file, so its end wasn't awaited. */
  readonly end: 'complete' | 'truncated' | 'stalled' | 'unread';
  /** It has nothing but white space. */
  readonly isEmpty: boolean;
}

/** So much of a page is searched for its scripts and styles, bytes. More makes a body a big file. */
const keptBytes = 1024 * 1024;
const mostBytes = 16 * keptBytes;
/** A big file that is silent for this long has stalled, milliseconds. */
const silenceMs = 1000;

/** Reads a body for up to `ms`, and closes the connection. `text`: the start of a page or stylesheet. */
export function readBody(response: IncomingMessage, ms: number): Promise<Body & { readonly text: string }> {
  const type =
    /^[\w.+-]{1,40}\/[\w.+-]{1,80}/.exec(response.headers['content-type'] ?? '')?.[0].toLowerCase() ?? '';
  const isKept = /html|css/.test(type) && response.headers['content-encoding'] === undefined;
  const chunks: Buffer[] = [];
  let [bytes, readAt, isEmpty] = [0, 0, true];
  return new Promise((resolve) => {
    const finish = (end: Body['end']): void => {
      clearTimeout(timer);
      resolve({ type, end, isEmpty, text: Buffer.concat(chunks.splice(0)).toString() });
      response.destroy();
    };
    const isFlowing = (): boolean => bytes > keptBytes && performance.now() - readAt < silenceMs;
    const timer = setTimeout(() => finish(isFlowing() ? 'unread' : 'stalled'), ms);
    response.on('data', (chunk: Buffer) => {
      if (isKept && bytes < keptBytes) chunks.push(chunk);
      isEmpty &&= chunk.toString('latin1').trim() === '';
      bytes += chunk.length;
      readAt = performance.now();
      if (bytes > mostBytes) finish('unread');
    });
    response.on('end', () => finish('complete'));
    response.on('error', () => finish('truncated'));
    if (isStream(type)) finish('unread');
  });
}
