import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { jsonObject } from '@shoal/common';
import type { Test } from 'tap';

const levels: readonly unknown[] = ['off', 'essentially_off', 'low', 'medium', 'high', 'under_attack'];
const windowMs = 300_000;

interface Answer {
  readonly status: number;
  readonly body: object | string;
  readonly headers?: Readonly<Record<string, string>>;
}

function failure(status: number, code: number, message: string): Answer {
  return { status, body: { success: false, errors: [{ code, message }], messages: [], result: null } };
}

/** Behaves like Cloudflare's API for the zone setting `security_level`, on loopback. */
export class CloudflareStandIn {
  /** Levels by zone id. */
  readonly zones: Map<string, string> = new Map();
  /** Valid tokens with their permission. */
  readonly tokens: Map<string, 'read' | 'edit'> = new Map();
  /** The levels that were set. */
  readonly written: string[] = [];
  requests = 0;
  /** Requests that are left of 1,200 in five minutes. One more blocks all calls for five minutes. */
  quota = 1200;
  /** `lost`: a write is made, but a gateway answers with a page. `ignored`: it is confirmed, but not made. */
  fault: 'lost' | 'ignored' | undefined;
  /** Called when a request has arrived. */
  onRequest: ((method: string) => void) | undefined;
  /** The address for the setting `api`. */
  api = '';
  readonly #now: () => number;
  #resetAt: number;
  #isBlocked = false;

  private constructor(now: () => number) {
    this.#now = now;
    this.#resetAt = now() + windowMs;
  }

  static async start(t: Test, now: () => number = Date.now): Promise<CloudflareStandIn> {
    const standIn = new CloudflareStandIn(now);
    const server = createServer(async (request, response) => {
      const { method = '', url = '', headers } = request;
      const sent = await text(request).catch(() => '');
      standIn.requests += 1;
      standIn.onRequest?.(method);
      const answer = standIn.#limit() ?? standIn.#answer(method, url, headers.authorization ?? '', sent);
      const { status, body } = answer;
      response.writeHead(status, answer.headers).end(typeof body === 'string' ? body : JSON.stringify(body));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => void server.close().closeAllConnections());
    standIn.api = `http://127.0.0.1:${(server.address() as AddressInfo).port}/client/v4`;
    return standIn;
  }

  #limit(): Answer | undefined {
    const now = this.#now();
    if (now >= this.#resetAt) [this.quota, this.#resetAt, this.#isBlocked] = [1200, now + windowMs, false];
    if (this.quota-- > 0) return undefined;
    if (!this.#isBlocked) [this.#resetAt, this.#isBlocked] = [now + windowMs, true];
    const headers = { 'retry-after': String(Math.ceil((this.#resetAt - now) / 1000)) };
    return { ...failure(429, 971, 'Please wait and consider throttling your request speed'), headers };
  }

  #answer(method: string, url: string, authorization: string, sent: string): Answer {
    const [, token] = /^Bearer ([\w-]+)$/.exec(authorization) ?? [];
    if (token === undefined) return failure(400, 6003, 'Invalid request headers');
    if (!this.tokens.has(token)) return failure(403, 9109, 'Invalid access token');
    const [, zone = ''] = /^\/client\/v4\/zones\/(\w+)\/settings\/security_level$/.exec(url) ?? [];
    if (!this.zones.has(zone))
      return failure(404, 7003, `Could not route to ${url}, perhaps your object identifier is invalid?`);
    let value = this.zones.get(zone);
    if (method === 'PATCH') {
      if (this.tokens.get(token) !== 'edit') return failure(403, 10000, 'Authentication error');
      value = String(jsonObject(sent)?.['value']);
      if (!levels.includes(value)) return failure(400, 1007, 'Invalid value for zone setting security_level');
      this.written.push(value);
      if (this.fault !== 'ignored') this.zones.set(zone, value);
      if (this.fault === 'lost') return { status: 502, body: '<html>Bad gateway</html>' };
    }
    const result = { id: 'security_level', value, editable: true, modified_on: null };
    return { status: 200, body: { success: true, errors: [], messages: [], result } };
  }
}
