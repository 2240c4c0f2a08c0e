// Visitors of https://shop.example: `node visitors-program.js ADDRESS CA [ORDER_PATH]`. They arrive at a fixed rate and
// never retry. When standard input ends, it prints `Visits` as JSON.
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';

/** What the visitors saw. */
export interface Visits {
  /** The release of each visit that succeeded, in the order of their ends. */
  releases: string[];
  failures: string[];
  /** How many were confirmed. */
  orders: number;
  slowestMs: number;
}

const [host, ca, orderPath] = process.argv.slice(2);
const visits: Visits = { releases: [], failures: [], orders: 0, slowestMs: 0 };
const everyMs = 200;
/** From a page to its files, as on a slow network. Longer than `everyMs`, so that each switch falls into a visit. */
const latencyMs = 300;
/** Browsers retry when an idle connection was closed. Without any, no retry is needed. */
const agent = new Agent({ keepAlive: false, secureContext: createSecureContext({ ca }) });

async function load(method: string, path: string, type: string): Promise<string> {
  const headers = { host: 'shop.example', accept: `text/${type},*/*;q=0.8` };
  const sent = request({ agent, host, method, path, headers, signal: AbortSignal.timeout(90_000) }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  const [body, found] = [await text(response), response.headers['content-type']];
  if (response.statusCode === 200 && found?.includes(type)) return body;
  throw new Error(`${method} ${path}: ${response.statusCode} ${found}`);
}

async function visit(isBuyer: boolean): Promise<void> {
  const began = Date.now();
  try {
    const page = await load('GET', '/', 'html');
    const release = /release-\d+/.exec(page)?.[0];
    const assets = page.match(/(?<=(href|src)=")[^"]+[.-][\w-]{8,}\.(css|js)(?=")/g) ?? [];
    if (release === undefined || assets.length !== 2)
      throw new Error(`no page with two hashed files: ${page}`);
    await pause(latencyMs);
    const files = await Promise.all(
      assets.map((path) => load('GET', path, path.endsWith('.css') ? 'css' : 'javascript')),
    );
    if (!files.every((file) => file.includes(release))) throw new Error(`${assets} aren't of ${release}`);
    if (isBuyer && orderPath) {
      await load('POST', orderPath, 'html');
      visits.orders += 1;
    }
    visits.releases.push(release);
  } catch (error) {
    visits.failures.push(`${new Date().toISOString()} after ${Date.now() - began} ms: ${error}`);
  }
  visits.slowestMs = Math.max(visits.slowestMs, Date.now() - began);
}

const begun: Promise<void>[] = [];
const timer = setInterval(() => begun.push(visit(begun.length % 5 === 0)), everyMs);
await text(process.stdin);
clearInterval(timer);
await Promise.all(begun);
await visit(false);
console.log(JSON.stringify(visits));
