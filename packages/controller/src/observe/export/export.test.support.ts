import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener, type ServerResponse } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import type { LogLine } from '@shoal/common';
import type { Origin } from '@shoal/common/export';
import type { Test } from 'tap';
import { type ExportFile, type ExportSettings, readExportSettings } from './settings.js';

export const origin: Origin = { cluster: { id: 'c-1', name: 'shoal' }, controller: 'c1' };
export const signal: AbortSignal = new AbortController().signal;

/** The settings of one destination. */
export function settingsOf(file: Omit<ExportFile, 'name'>): ExportSettings {
  return readExportSettings([{ name: 'there', ...file }])[0] as ExportSettings;
}

/** A log line with its own cursor. */
export function lineOf(number: number, own: Partial<LogLine> = {}): LogLine {
  const place = { node: 'a', service: 'web', source: 'access', cursor: `${number}@a` };
  return { ...place, at: 1000 + number, line: `line ${number}`, fields: {}, ...own };
}

/** A request, decompressed. */
export interface Received {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** A server on loopback until the test ends. By default, it answers 200. */
export async function startServer(
  t: Test,
  answer: (response: ServerResponse, request: Received) => void = (response) => response.end(),
  tls?: ServerOptions,
): Promise<{ url: string; received: Received[] }> {
  const received: Received[] = [];
  const listener: RequestListener = async (request, response) => {
    const { url = '', headers } = request;
    const sent = await buffer(request).catch(() => undefined);
    if (sent === undefined) return;
    const one = { url, headers, body: headers['content-encoding'] === 'gzip' ? gunzipSync(sent) : sent };
    received.push(one);
    answer(response, one);
  };
  const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return { url: `http${tls ? 's' : ''}://127.0.0.1:${(server.address() as AddressInfo).port}`, received };
}

/** The actions and documents of a bulk request. */
export function documentsOf({ body }: Received): (Record<string, unknown> & { id: string })[] {
  const parts = body
    .toString()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  return parts.flatMap((part, index) =>
    index % 2 === 0 ? { id: part.create._id, ...parts[index + 1] } : [],
  );
}

/** The answer of the bulk API with these statuses. */
export function bulkAnswer(statuses: readonly number[]): string {
  const error = (status: number) => (status < 300 ? {} : { error: { type: `type_${status}`, reason: 'no' } });
  return JSON.stringify({ items: statuses.map((status) => ({ create: { status, ...error(status) } })) });
}
