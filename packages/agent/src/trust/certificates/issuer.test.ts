import { X509Certificate } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CertificateAuthority, createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import type { Clock } from '../../host/clock.js';
import { SecretStore } from '../secrets/secret-store.js';
import { CertificateKeeper } from './certificate-keeper.js';
import { Issuer } from './issuer.js';

const dayMs = 86_400_000;
const start = Date.UTC(2030, 0, 1);
const logger = createLogger({ name: 'test', level: 'silent' });
const authority = await CertificateAuthority.create({ clusterName: 'test', now: start, forServices: true });

/** A node whose clock differs from the controller's by `aheadMs`, in virtual time. */
class Node implements Clock {
  /** The times of its requests, by `elapsed`. */
  readonly requests: number[] = [];
  readonly keeper = new CertificateKeeper({
    dataDir: '',
    directory: '',
    secrets: new SecretStore(''),
    logger,
  });
  issuer: Issuer;
  isLinked = true;
  aheadMs: number;
  readonly #days: number;
  #elapsed = 0;
  #sleeper: { readonly until: number; readonly wake: () => void } | undefined;

  constructor(days: number, aheadMs = 0) {
    this.#days = days;
    this.aheadMs = aheadMs;
    this.issuer = this.newIssuer();
  }

  now = (): number => start + this.#elapsed + this.aheadMs;
  elapsed = (): number => this.#elapsed;
  sleep = (ms: number, signal?: AbortSignal): Promise<void> =>
    new Promise((wake) => {
      this.#sleeper = { until: this.#elapsed + ms, wake };
      signal?.addEventListener('abort', () => {
        this.#sleeper = undefined;
      });
    });

  newIssuer(): Issuer {
    const sign = async (commonName: string, csrPem: string) => {
      this.requests.push(this.#elapsed);
      if (!this.isLinked) throw new Error('no link');
      const request = { csrPem, commonName, hosts: ['db'], days: this.#days, now: start + this.#elapsed };
      const { certificatePem, notAfter } = await authority.issueService(request);
      return { certificatePem, lifetimeMs: notAfter - request.now };
    };
    return new Issuer({ keeper: this.keeper, sign, clock: this, logger, changed: () => {} });
  }

  /** Supplies the order, as on each connection, and waits for the request that it causes. */
  async order(version = 'v1', hosts = ['db']): Promise<void> {
    this.keeper.accept({ pairs: [], orders: [{ name: 'db', version, hosts }], ca: authority.certificatePem });
    this.issuer.update();
    await this.#asleep();
  }

  /** Lets the time pass until the next request has ended. Returns how long that was, in ms. */
  async next(): Promise<number> {
    const { until: at, wake } = await this.#asleep();
    const waited = at - this.#elapsed;
    this.#elapsed = at;
    wake();
    await nextTurn();
    await this.#asleep();
    return waited;
  }

  #asleep() {
    return until('the issuer to sleep', () => this.#sleeper, { intervalMs: 1 });
  }
}

for (const ahead of [-1, 0, 1]) {
  t.test(`with a clock ${ahead} days ahead, it renews after two thirds of the lifetime`, async (t) => {
    for (const days of [1, 30]) {
      const node = new Node(days, ahead * dayMs);
      await node.order();
      const first = node.keeper.newest('db');
      for (const pem of [first?.chain ?? '', authority.certificatePem]) {
        t.ok(Date.parse(new X509Certificate(pem).validFrom) < node.now(), 'it is valid already');
      }
      const shares = [await node.next(), await node.next()].map((ms) => ms / (days * dayMs));
      t.ok(
        shares.every((share) => share > 0.61 && share < 0.67),
        `after ${shares} of ${days} days`,
      );
      await node.order();
      t.equal(node.requests.length, 3, 'a new connection is no reason to renew');
      t.not(node.keeper.newest('db')?.key, first?.key);
    }
  });
}

t.test('a certificate for more than a year is still replaced within 20 days', async (t) => {
  const node = new Node(400);
  await node.order();
  t.ok((await node.next()) <= 20 * dayMs);
});

t.test('it renews for another version or other hosts, or if the clock was set back', async (t) => {
  const node = new Node(30);
  const restart = async () => {
    node.issuer.stop();
    node.issuer = node.newIssuer();
    await node.order('v2', ['db', 'renamed']);
  };
  await node.order();
  await node.order('v2');
  await node.order('v2', ['db', 'renamed']);
  await restart();
  t.equal(node.requests.length, 3, 'but not for a restart');
  node.aheadMs = -dayMs;
  await restart();
  await restart();
  t.equal(node.requests.length, 4);
});

t.test('without the controller it keeps the certificate, and retries less and less often', async (t) => {
  const node = new Node(30);
  await node.order();
  const first = node.keeper.newest('db');
  node.isLinked = false;
  await node.next();
  const waits: number[] = [];
  while (waits.length < 10) waits.push(await node.next());
  t.ok(Math.min(...waits) < 8000 && waits.slice(-2).every((ms) => ms > 299_000 && ms < 601_000), `${waits}`);
  t.equal(node.keeper.newest('db'), first);
  t.equal(node.issuer.problem('db'), `certificate "db" wasn't issued: no link`);
  t.match(
    await node.issuer.first('db').catch((error) => error),
    { transient: true },
    'a rollout that needs it is retried',
  );
  node.isLinked = true;
  await node.order();
  t.not(node.keeper.newest('db'), first, 'a new connection retries at once');
  t.equal(node.issuer.problem('db'), '');
});
