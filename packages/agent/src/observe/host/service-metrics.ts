import { createReadStream } from 'node:fs';
import { get } from 'node:http';
import { text as readAll } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { MetricSource } from '@shoal/common';
import { parseHaproxyServers } from './haproxy-servers.js';
import type { MetricValues } from './host-sampler.js';
import { type KrakendPeriods, parseKrakendStats } from './krakend-stats.js';

/** Largest response of a service's metrics page, bytes. */
const maxBytes = 2 * 1024 * 1024;
/** Most metrics from one Prometheus page. */
const maxMetrics = 200;

/** nginx's stub_status page. Undefined if it isn't one. */
export function parseStubStatus(text: string): MetricValues | undefined {
  const match =
    /Active connections: (\d+)\s+server accepts handled requests\s+(\d+) (\d+) (\d+)\s+Reading: (\d+) Writing: (\d+) Waiting: (\d+)/.exec(
      text,
    );
  if (match === null) return undefined;
  const [active, accepted, handled, requests, reading, writing, waiting] = match.slice(1).map(Number);
  if (active === undefined || accepted === undefined || handled === undefined || requests === undefined) {
    return undefined;
  }
  return {
    connections: active,
    accepted_total: accepted,
    handled_total: handled,
    requests_total: requests,
    reading: reading ?? 0,
    writing: writing ?? 0,
    waiting: waiting ?? 0,
  };
}

/**
 * Plain numbers in the Prometheus text format. Series with the same name are added up; buckets of histograms
 * and quantiles are left out.
 */
export function parsePrometheus(text: string): MetricValues {
  const values: MetricValues = {};
  for (const match of text.matchAll(/^([a-zA-Z_:][\w:]*)(\{[^\n]*\})? +(\S+)(?: +-?\d+)?$/gm)) {
    const [, name, labels, number] = match;
    if (name === undefined || name.endsWith('_bucket') || labels?.includes('quantile=') === true) continue;
    const value = Number(number);
    if (!Number.isFinite(value)) continue;
    if (!(name in values) && Object.keys(values).length >= maxMetrics) continue;
    values[name] = (values[name] ?? 0) + value;
  }
  return values;
}

/** Results of earlier checks of a source that the next one needs. */
export type SourceMemory = KrakendPeriods;

const parsers: Readonly<
  Record<MetricSource['type'], (text: string, memory: SourceMemory) => MetricValues | undefined>
> = {
  'nginx-stub-status': parseStubStatus,
  prometheus: parsePrometheus,
  krakend: parseKrakendStats,
  haproxy: parseHaproxyServers,
};

/** Reads a service's own metrics. Undefined if the page can't be reached or has another format. */
export async function readServiceMetrics(
  source: MetricSource,
  {
    timeoutMs = 2000,
    memory = new Map(),
  }: { readonly timeoutMs?: number; readonly memory?: SourceMemory } = {},
): Promise<MetricValues | undefined> {
  const read = source.url.startsWith('file:') ? fileText : fetchText;
  const text = await read(source.url, timeoutMs).catch(() => undefined);
  if (text === undefined) return undefined;
  return parsers[source.type](text, memory);
}

/** For jobs that only run now and then. */
async function fileText(url: string, timeoutMs: number): Promise<string> {
  const text = readAll(createReadStream(new URL(url), { end: maxBytes }));
  // A read from a disk that hangs can't be aborted.
  return await Promise.race([text, delay(timeoutMs, '', { ref: false })]);
}

/** Rejects unless the page has the status 200. */
export function fetchText(url: string, timeoutMs: number, mostBytes: number = maxBytes): Promise<string> {
  return new Promise((resolve, reject) => {
    // The limit covers the whole response: a slow one would delay all samples.
    const request = get(url, { signal: AbortSignal.timeout(timeoutMs), agent: false }, (response) => {
      const parts: Buffer[] = [];
      let bytes = 0;
      response.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > mostBytes) request.destroy(new Error('answer too large'));
        else parts.push(chunk);
      });
      response.on('end', () => {
        if (response.statusCode === 200) resolve(Buffer.concat(parts).toString('utf8'));
        else reject(new Error(`status ${response.statusCode}`));
      });
      response.on('error', reject);
    });
    request.on('error', reject);
  });
}
