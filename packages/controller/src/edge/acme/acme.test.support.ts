import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createLogger, type OperationInput } from '@shoal/common';
import type { Test } from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store } from '../../base/store/store.js';
import { CertificateStore } from '../../records/certificates/certificate-store.js';
import type { Disclose } from '../../records/vault/disclosure.js';
import { Acme, type AcmeDeps } from './acme.js';
import type { AnswerChallenges } from './challenge-hosts.js';

/** A CA that a test has started. */
export interface TestCa {
  readonly directory: string;
  readonly directoryCa: string;
}

/** The ACME part of a controller, with what tests change and read. */
export interface TestAcme {
  readonly acme: Acme;
  readonly store: Store;
  readonly certificates: CertificateStore;
  /** Added to the real time. */
  readonly clock: { aheadMs: number };
  /** Orders `shop` for shop.example, unless the input differs. Returns the steps. */
  order(input?: Partial<OperationInput<'certificate.order'>>): Promise<string[]>;
  /** Renews `shop`. Returns the steps. */
  renew(): Promise<string[]>;
}

const sealingKey = randomBytes(32);

/** Starts the ACME part, by default on a new store. It orders from `ca`, never from the default CA. */
export async function startAcme(t: Test, ca: TestCa, deps: Partial<AcmeDeps> = {}): Promise<TestAcme> {
  const { store = new MemoryStore() } = deps;
  const clock = { aheadMs: 0 };
  const now = () => Date.now() + clock.aheadMs;
  const certificates = await CertificateStore.open({ store, sealingKey, now });
  const acme = new Acme({
    store,
    certificateStore: certificates,
    disclose: disclosing(''),
    sealingKey,
    dnsProviders: [],
    answerChallenges: async () => ({ answering: ['lb1'], missing: [] }),
    isPaused: () => false,
    checkHosts: async () => undefined,
    logger: createLogger({ name: 'test', level: 'silent' }),
    now,
    timing: { answerMs: 30_000, repeatMs: 1 },
    ...deps,
  });
  t.teardown(() => acme.stop());
  await acme.start();
  await acme.runIfDue();
  const steps = async (name: string) => {
    const texts: string[] = [];
    for await (const { text } of acme.follow(name, new AbortController().signal)) texts.push(text);
    return texts;
  };
  const { directory, directoryCa } = ca;
  return {
    acme,
    store,
    certificates,
    clock,
    async order(input) {
      const order = {
        name: 'shop',
        hosts: ['shop.example'],
        directory,
        directoryCa,
        agreeTerms: true,
        ...input,
      };
      await acme.order(order, { name: 'ada', role: 'operator', door: 'grpc' });
      return steps(order.name);
    },
    async renew() {
      await acme.renew('shop', 'ada');
      return steps('shop');
    },
  };
}

/** Answers HTTP-01 as balancers do: every token, for the hosts that it was sent. */
export async function startBalancer(
  t: Test,
  host: string,
): Promise<{ port: number; answerChallenges: AnswerChallenges }> {
  let inForce: Parameters<AnswerChallenges>[0] = { thumbprint: '', hosts: [] };
  const server = createServer(({ url = '', headers }, response) => {
    const [, token] = /^\/\.well-known\/acme-challenge\/(.+)$/.exec(url) ?? [];
    const isOrdered = inForce.hosts.includes(headers.host?.split(':')[0] ?? '');
    if (token !== undefined && isOrdered) response.end(`${token}.${inForce.thumbprint}`);
    else response.writeHead(404).end();
  }).listen(0, host);
  await once(server, 'listening');
  t.teardown(() => void server.close().closeAllConnections());
  return {
    port: (server.address() as AddressInfo).port,
    async answerChallenges(challenges) {
      inForce = challenges;
      return { answering: ['lb1'], missing: [] };
    },
  };
}

/** Every secret has this value. */
export function disclosing(value: string): Disclose {
  return async () => ({ has: () => true, allows: () => true, reveal: async () => value });
}
