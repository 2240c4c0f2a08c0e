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
  /** Keeps the proofs in place while `validate` runs. */
  prove(proofs: readonly Proof[], validate: () => Promise<void>): Promise<void>;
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
  const order = await waitWhile(attempt, { ...finalized, url: created.url }, 'processing');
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
      hint: `Order it ${solver.type === 'http-01' ? 'with' : 'without'} --dns-provider.`,
    });
  });
  const proofs = challenges.map(({ host, challenge }) => {
    const answer = `${challenge.token}.${client.thumbprint}`;
    return {
      host,
      value: solver.type === 'dns-01' ? createHash('sha256').update(answer).digest('base64url') : answer,
    };
  });
  await solver.prove(proofs, async () => {
    report(
      pending.length === 0
        ? 'The CA has already validated all names'
        : `Waiting for the CA to validate ${listed(pending.map(nameOf), 5)}`,
    );
    for (const { challenge } of challenges) {
      if (challenge.status === 'pending') await client.post(challenge.url, {});
    }
    const validated = await waitWhile(attempt, order, 'pending');
    if (validated.status !== 'ready') throw await notValidated(attempt, validated);
  });
}

/** One after another, because CAs limit the requests per second. */
async function authorizationsOf(client: CaClient, order: Order): Promise<Authorization[]> {
  const all: Authorization[] = [];
  for (const url of order.authorizations) {
    all.push(await client.object<Authorization>(url, 'challenges'));
  }
  return all;
}

function nameOf({ identifier, wildcard }: Authorization): string {
  return foreignText(`${wildcard === true ? '*.' : ''}${identifier.value}`);
}

async function waitWhile(
  { client, ca, signal }: Attempt,
  first: Order,
  status: Order['status'],
): Promise<Order> {
  const deadline = performance.now() + longestWorkMs;
  let order = first;
  let askedMs = 0;
  for (let looks = 0; order.status === status; looks += 1) {
    const waitMs = Math.max(doubledWait(250, looks, 5000), askedMs > longestPauseMs ? 0 : askedMs);
    if (performance.now() + waitMs > deadline) {
      throw new ShoalError(
        'acme-timeout',
        `The CA at ${ca.connection.host} needs more than ${lengthOfTime(longestWorkMs)} for the order`,
        { hint: 'Try again later.' },
      );
    }
    await delay(waitMs, undefined, { signal });
    order = { ...(await client.object<Order>(first.url, 'authorizations')), url: first.url };
    askedMs = ca.connection.retryAfterMs;
  }
  return order;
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
