import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Test } from 'tap';
import { launchBrowser } from '../../../browser/browser.js';
import type { Host } from '../../machine/host.js';
import type { Lab } from '../../machine/lab.js';

/** What a client got. */
export interface Answer {
  /** 0: none. */
  readonly status: number;
  readonly body: string;
  /** The client's own words for a failure. */
  readonly error?: string | undefined;
  /** HTTP/2's REFUSED_STREAM. Chromium doesn't show it, but sends the request again. */
  readonly wasRefused: boolean;
}

/** A program that sends requests to one load balancer, by one protocol. */
export interface Client {
  readonly name: string;
  readonly methods: readonly string[];
  send(method: string, path: string): Promise<Answer>;
}

/** The origins of a load balancer. */
export interface Origins {
  readonly http: string;
  readonly https: string;
}

/** curl with HTTP/1.1 on a new and on a reused connection, and with HTTP/2. */
export function curlClients({ fabric }: Lab, { https }: Origins): Client[] {
  const client = (name: string, version: string, isReused: boolean): Client => ({
    name: `curl ${name}`,
    methods: ['GET', 'POST'],
    async send(method, path) {
      const common = ['-sSvk', '--noproxy', '*', `--http${version}`];
      const earlier = isReused ? [...common, `${https}/?[1-2]`, '--next'] : [];
      const own = [
        ...common,
        ...(method === 'POST' ? ['-d', 'order'] : []),
        '-w',
        '%{http_code}',
        https + path,
      ];
      const { stdout, stderr } = await fabric.exec(['curl', ...earlier, ...own], {
        check: false,
        timeoutMs: 180_000,
      });
      if (!stderr.includes(`${path} HTTP/${version}`)) throw new Error(`curl didn't use ${name}: ${stderr}`);
      return {
        status: Number(stdout.slice(-3)),
        body: stdout,
        error: /GOAWAY.*/.exec(stderr)?.[0] ?? /curl: .*/.exec(stderr)?.[0],
        wasRefused: stderr.includes('REFUSED_STREAM'),
      };
    },
  });
  return [
    client('HTTP/1.1 new', '1.1', false),
    client('HTTP/1.1 reused', '1.1', true),
    client('HTTP/2', '2', false),
  ];
}

/**
 * Starts Chromium in a host's network: on the bridge, it would cancel its requests whenever any host's link goes down.
 * Its clients use HTTP/2 with TLS, and reuse HTTP/1.1 connections without.
 */
export async function startChromium(
  t: Test,
  { namespace }: Host,
): Promise<(origins: Origins) => Promise<Client[]>> {
  const script = join(t.testdir(), 'chromium');
  const command = `exec nsenter --net=/run/netns/${namespace} chromium --no-proxy-server --ignore-certificate-errors "$@"`;
  writeFileSync(script, `#!/bin/sh\n${command}\n`, { mode: 0o755 });
  const context = await (await launchBrowser(t, script)).newContext();
  async function client(protocol: string, origin: string): Promise<Client> {
    const errors = new Map<string, string | undefined>();
    const page = await context.newPage();
    page.on('requestfailed', (request) =>
      errors.set(request.url().replace(/^.*?\/\/[^/]*/, ''), request.failure()?.errorText),
    );
    await page.goto(origin, { timeout: 120_000 });
    const used = await page.evaluate('performance.getEntries()[0].nextHopProtocol');
    if (used !== protocol) throw new Error(`Chromium uses ${used} for ${origin}`);
    const post = async (path: string): Promise<Answer> => {
      const response = await fetch(path, { method: 'POST', body: 'order' }).catch(() => undefined);
      const body = await response?.text().catch(() => '');
      return { status: response?.status ?? 0, body: body ?? '', wasRefused: false };
    };
    return {
      name: `Chromium ${protocol}`,
      methods: ['POST'],
      send: async (_, path) => ({ ...(await page.evaluate(post, path)), error: errors.get(path) }),
    };
  }
  return async ({ http, https }) => [await client('http/1.1', http), await client('h2', https)];
}
