import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { doubledWait, lengthOfTime, listed, ShoalError } from '@shoal/common';
import type { Ca, CaClient } from './ca-client.js';
import { CaError, type CaProblem, detailOf, foreignText, invalidAnswer } from './ca-error.js';
import type { OrderSettings } from './order-settings.js';
import { createSigningRequest } from './signing-request.js';

/** What the CA expects for a host: for DNS-01, the text of the record. */
export interface Proof {
  /** Without a wildcard. */
  readonly host: string;
  readonly value: string;
}

/** A way to prove control of hosts. */
export interface Solver {
  readonly type: 'http-01' | 'dns-01';
  /** What to check if the CA's validation fails. */
  readonly hint: string;
  /** Passes each proof to `validate`, together or in turns, and keeps it in place meanwhile. */
  prove(proofs: readonly Proof[], validate: (some: readonly Proof[]) => Promise<void>): Promise<void>;
}

/** One attempt to get a certificate. */
export interface Attempt {
  readonly settings: OrderSettings;
  readonly ca: Ca;
  readonly client: CaClient;
  readonly solver: Solver;
  /** The ID of the certificate that is renewed (RFC 9773). */
  readonly replaces: string | undefined;
  readonly signal: AbortSignal;
  readonly report: (text: string) => void;
}

/** RFC 8555, section 7.1.3. */
interface Order {
  readonly url: string;
  readonly status: string;
  readonly authorizations: readonly string[];
  readonly finalize: string;
  readonly certificate: string;
  readonly error?: CaProblem;
}

/** RFC 8555, section 7.1.4. */
interface Authorization {
  readonly url: string;
  readonly status: string;
  readonly identifier: { readonly value: string };
  readonly wildcard?: boolean;
  readonly challenges: readonly (Record<'type' | 'url' | 'status' | 'token', string> & {
    readonly error?: CaProblem;
  })[];
}

/** A longer `Retry-After` is ignored while the CA works: ZeroSSL asks for a day, and is done within minutes. */
const longestPauseMs = 60_000;
/** How long the CA may take to validate, and again to issue. */
const longestWorkMs = 600_000;

/** Orders a certificate for a new key (RFC 8555, section 7.4). Both are PEM, and not checked yet. */
export async function runOrder(attempt: Attempt): Promise<{ chain: string; key: string }> {
  const { client, settings, report } = attempt;
  const created = await createOrder(attempt);
  await authorize(attempt, created);
  const { key, csr } = await createSigningRequest(settings);
  report('Waiting for the CA to issue the certificate');
  const finalized = await client.object<Order>(created.finalize, 'authorizations', { csr });
  const begun = { ...finalized, url: created.url };
  const order =
    begun.status === 'processing' ? await waitWhile<Order>(attempt, begun, 'authorizations') : begun;
  if (order.status !== 'valid') throw notIssued(attempt, order);
  return { chain: String((await client.post(order.certificate)).data), key };
}

async function createOrder({ client, ca, settings, replaces }: Attempt): Promise<Order> {
  const { hosts, profile } = settings;
  const offered = Object.keys(ca.directory.meta?.profiles ?? {});
  // A CA without profiles would ignore the field.
  if (profile !== undefined && !offered.includes(profile)) {
    throw new ShoalError('acme-refused', `The CA at ${ca.connection.host} has no profile "${profile}"`, {
      hint: `Order it without --profile${offered.length === 0 ? '' : `, or with one of these: ${foreignText(offered.join(', '))}`}.`,
    });
  }
  const identifiers = hosts.map((value) => ({ type: 'dns', value }));
  const create = (more = {}) =>
    client.object<Order>(ca.directory.newOrder, 'authorizations', { identifiers, profile, ...more });
  if (replaces !== undefined && ca.directory.renewalInfo !== undefined) {
    try {
      return await create({ replaces });
    } catch (error) {
      // The CA may not know the certificate, or count it as replaced, such as after a restore.
      if (!(error instanceof CaError) || error.reason === 'acme-ca-limit' || error.retryAfterMs > 0)
        throw error;
    }
  }
  return create();
}

async function authorize(attempt: Attempt, order: Order): Promise<void> {
  const { client, solver, settings, report } = attempt;
  const pending = (await authorizationsOf(client, order)).filter(({ status }) => status === 'pending');
  const challenges = pending.map(({ identifier: { value: host }, challenges: offered }) => {
    // The name is passed to hooks, so the CA must not choose it.
    if (!settings.hosts.includes(host) && !settings.hosts.includes(`*.${host}`)) {
      throw invalidAnswer(`it asks to validate ${foreignText(host)}, which wasn't ordered`);
    }
    const challenge = offered.find(({ type }) => type === solver.type);
    if (challenge !== undefined) return { host, challenge };
    throw new ShoalError('acme-refused', `The CA doesn't offer ${solver.type.toUpperCase()} for ${host}`, {
      hint: `Order it ${solver.type === 'http-01' ? 'with' : 'without'} a DNS provider (--dns-provider).`,
    });
  });
  const proofs = challenges.map(({ host, challenge }) => {
    const answer = `${challenge.token}.${client.thumbprint}`;
    return {
      host,
      value: solver.type === 'dns-01' ? createHash('sha256').update(answer).digest('base64url') : answer,
    };
  });
  const waiting = new Set(proofs);
  await solver.prove(proofs, async (some) => {
    const isChosen = (_: unknown, index: number) => some.includes(proofs[index] as Proof);
    report(
      pending.length === 0
        ? 'The CA has already validated all names'
        : `Waiting for the CA to validate ${listed(pending.filter(isChosen).map(nameOf), 5)}`,
    );
    for (const { challenge } of challenges.filter(isChosen)) {
      if (challenge.status === 'pending') await client.post(challenge.url, {});
    }
    for (const proof of some) waiting.delete(proof);
    for (const { url } of waiting.size > 0 ? pending.filter(isChosen) : []) {
      const { status } = await waitWhile<Authorization>(attempt, { url, status: 'pending' }, 'challenges');
      if (status !== 'valid') throw await notValidated(attempt, order);
    }
    if (waiting.size > 0) return;
    const validated =
      order.status === 'pending' ? await waitWhile<Order>(attempt, order, 'authorizations') : order;
    if (validated.status !== 'ready') throw await notValidated(attempt, validated);
  });
}

/** One after another, because CAs limit the requests per second. */
async function authorizationsOf(client: CaClient, order: Order): Promise<Authorization[]> {
  const all: Authorization[] = [];
  for (const url of order.authorizations) {
    all.push({ ...(await client.object<Authorization>(url, 'challenges')), url });
  }
  return all;
}

function nameOf({ identifier, wildcard }: Authorization): string {
  return foreignText(`${wildcard === true ? '*.' : ''}${identifier.value}`);
}

/** Fetches an order or an authorization until its status changes. `list`: a field that it must have. */
async function waitWhile<T extends Order | Authorization>(
  { client, ca, signal }: Attempt,
  { url, status }: Pick<T, 'url' | 'status'>,
  list: 'authorizations' | 'challenges',
): Promise<T> {
  const deadline = performance.now() + longestWorkMs;
  let askedMs = 0;
  for (let looks = 0; ; looks += 1) {
    const waitMs = Math.max(doubledWait(250, looks, 5000), askedMs > longestPauseMs ? 0 : askedMs);
    if (performance.now() + waitMs > deadline) {
      throw new ShoalError(
        'acme-timeout',
        `The CA at ${ca.connection.host} needs more than ${lengthOfTime(longestWorkMs)} for the order`,
        { hint: 'Try again later.' },
      );
    }
    await delay(waitMs, undefined, { signal });
    const found = await client.object<T>(url, list as keyof T & string);
    if (found.status !== status) return { ...found, url };
    askedMs = ca.connection.retryAfterMs;
  }
}

async function notValidated(attempt: Attempt, order: Order): Promise<ShoalError> {
  const failures = (await authorizationsOf(attempt.client, order))
    .filter(({ status }) => status === 'invalid')
    .map((failed) => {
      const problem = failed.challenges.find(({ error }) => error)?.error;
      return `${nameOf(failed)}: ${detailOf(problem) || 'it gave no reason'}`;
    });
  if (failures.length === 0) return notIssued(attempt, order);
  return new ShoalError('acme-validation-failed', `The CA couldn't validate ${listed(failures, 3, '; ')}`, {
    hint: attempt.solver.hint,
  });
}

function notIssued({ ca }: Attempt, { error, status }: Order): ShoalError {
  const reason = detailOf(error) || `the order is ${foreignText(String(status))}`;
  return new ShoalError(
    'acme-refused',
    `The CA at ${ca.connection.host} didn't issue the certificate: ${reason}`,
  );
}
