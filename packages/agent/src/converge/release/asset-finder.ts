import { randomInt } from 'node:crypto';
import { request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { type Address, rehearsalAddress } from '@shoal/common';
import type { VersionGroup } from '../model/release-routing.js';

/** A client's request for an asset, without its query and credentials. */
export interface AssetRequest {
  readonly service: string;
  readonly port: number;
  /** For backends with TLS; otherwise empty. */
  readonly serverName: string;
  readonly host: string;
  /** The client's X-Forwarded-Proto. */
  readonly scheme: string;
  readonly path: string;
}

type Outcome = 'found' | 'missing' | 'slow' | 'failed';

interface Finding {
  readonly outcome: Outcome;
  readonly address: Address;
}

/** Load balancers wait two seconds, which must be enough for two instances. */
const answerMs = 700;
/** That time is counted in steps of this many milliseconds. */
const stepMs = 100;
/** Once the asset is found in the pool, how long the other versions have to answer, in milliseconds. */
const stragglerMs = 50;
/** How long a finding is used, in milliseconds. Its instance may fail meanwhile. */
const cacheMs = 1000;
/** With `cacheMs`, this limits the requests that a scanner can cause. */
const mostCached = 1000;
const mostVersions = 20;

/** Finds the instance that has an asset, by asking one of each version. */
export class AssetFinder {
  readonly #cache = new Map<string, Promise<Finding>>();

  /** Undefined if the load balancer should choose as usual: all versions have the asset, or none. */
  async find(asset: AssetRequest, groups: readonly VersionGroup[]): Promise<Address | undefined> {
    if (groups.length < 2) return undefined;
    const findings = await collect(groups.slice(0, mostVersions), (group) => this.#cached(asset, group));
    if (new Set(findings.map((one) => one?.outcome)).size === 1) return undefined;
    const first = (outcome: Outcome) => findings.find((one) => one?.outcome === outcome)?.address;
    return first('found') ?? first('slow');
  }

  async #cached(asset: AssetRequest, group: VersionGroup): Promise<Finding | undefined> {
    const key = JSON.stringify([asset, group.id, group.instances.length]);
    if (!this.#cache.has(key) && this.#cache.size < mostCached) {
      const forget = () => void setTimeout(() => this.#cache.delete(key), cacheMs).unref();
      this.#cache.set(key, askGroup(asset, group).finally(forget));
    }
    return this.#cache.get(key);
  }
}

/** The findings in their order, with gaps for stragglers. */
function collect(
  groups: readonly VersionGroup[],
  search: (group: VersionGroup) => Promise<Finding | undefined>,
): Promise<(Finding | undefined)[]> {
  return new Promise((resolve) => {
    const findings: (Finding | undefined)[] = groups.map(() => undefined);
    let timer: NodeJS.Timeout | undefined;
    const noted = groups.map(async (group, index) => {
      findings[index] = await search(group);
      if (findings[index]?.outcome === 'found' && !group.isLeaving)
        timer ??= setTimeout(resolve, stragglerMs, findings);
    });
    void Promise.all(noted).then(() => {
      clearTimeout(timer);
      resolve(findings);
    });
  });
}

/** Asks any instance, and a second one if that doesn't answer. */
async function askGroup(asset: AssetRequest, { instances }: VersionGroup): Promise<Finding> {
  const start = randomInt(instances.length);
  const askAt = async (index: number): Promise<Finding> => {
    const { host = '', port = asset.port } = instances[index % instances.length] ?? {};
    const address = { host, port };
    // Node.js refuses to send some characters.
    return { address, outcome: await ask(asset, address, 'HEAD').catch(() => 'failed' as const) };
  };
  const first = await askAt(start);
  return instances.length > 1 && ['failed', 'slow'].includes(first.outcome) ? askAt(start + 1) : first;
}

/** Leaves out most of the time in which the agent itself stands still, or all instances would seem slow. */
function answerDeadline(): AbortSignal {
  const deadline = new AbortController();
  const wait = (leftMs: number): void => {
    if (leftMs > 0) setTimeout(wait, stepMs, leftMs - stepMs).unref();
    else deadline.abort();
  };
  wait(answerMs);
  return deadline.signal;
}

function ask(asset: AssetRequest, address: Address, method: 'HEAD' | 'GET'): Promise<Outcome> {
  const { serverName, host, scheme, path } = asset;
  return new Promise((resolve) => {
    const request = (serverName === '' ? requestHttp : requestHttps)({
      ...address,
      method,
      path,
      agent: false,
      signal: answerDeadline(),
      // The load balancer verifies the instance when it sends the client's request.
      rejectUnauthorized: false,
      servername: serverName,
      headers: {
        host,
        accept: '*/*',
        'user-agent': 'Shoal-Asset-Check',
        'x-forwarded-proto': scheme,
        'x-forwarded-for': rehearsalAddress,
      },
    });
    request.on('response', (response) => {
      const { statusCode: status = 0, headers } = response.on('error', () => {}).resume();
      if (method === 'HEAD' && [405, 501].includes(status)) return resolve(ask(asset, address, 'GET'));
      // Single-page applications answer unknown paths with their page.
      const isPage = /^text\/html/i.test(headers['content-type'] ?? '');
      resolve(status >= 500 ? 'failed' : status < 300 && !isPage ? 'found' : 'missing');
    });
    let isConnected = false;
    request.on('socket', (socket) =>
      socket.once('connect', () => {
        isConnected = true;
      }),
    );
    request.on('error', ({ name }) => resolve(name === 'AbortError' && isConnected ? 'slow' : 'failed'));
    request.end();
  });
}
