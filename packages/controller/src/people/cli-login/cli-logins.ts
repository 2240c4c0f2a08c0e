import { X509Certificate } from 'node:crypto';
import {
  type CliLoginGrant,
  type CliLoginStarted,
  type CliLoginView,
  certificateFingerprint,
  plainText,
  SerialQueue,
  ShoalError,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Stored } from '../../base/store/json.js';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import type { Store } from '../../base/store/store.js';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';
import { addressGroup } from '../access/address-group.js';
import { hashOf, isSecretOf, newSecret } from '../access/secrets.js';
import type { Sessions } from '../access/sessions.js';
import type { User } from '../access/users.js';
import type { CommandAddresses } from './command-addresses.js';
import { type LoginRequest, LoginRequests, requestMs } from './login-requests.js';

/** How long a login lasts. */
const loginHours = 12;

export interface CliLoginsDeps {
  readonly store: Store;
  readonly sessions: Sessions;
  readonly cluster: Pick<ClusterIdentity, 'id' | 'name' | 'authority'>;
  readonly commandAddresses: Pick<CommandAddresses, 'all' | 'others'>;
  readonly now: () => number;
}

/** The computer that wants to log in. */
type Requester = Pick<LoginRequest, 'csrPem' | 'client' | 'address'>;

function unknownCode(): ShoalError {
  return new ShoalError('cli-login-code-unknown', 'This code is wrong, has expired, or was already used', {
    hint: 'To get a new code, run shoal login again.',
  });
}

function viewOf({ code, client, address, createdAt }: LoginRequest, actor: Actor): CliLoginView {
  return { code, client, address, createdAt, sameAddress: address === actor.address };
}

/**
 * `shoal login`, in the manner of RFC 8628: the command starts a request, a person approves its code in the
 * console, and the command collects a certificate for its key.
 */
export class CliLogins {
  readonly #deps: CliLoginsDeps;
  readonly #requests: LoginRequests;
  readonly #startsByAddress = new RateLimiter(30, requestMs);
  readonly #wrongCodesByUser = new RateLimiter(10, requestMs);
  /** Keeps simultaneous attempts from bypassing the limits. */
  readonly #attempts = new SerialQueue();

  constructor(deps: CliLoginsDeps) {
    this.#deps = deps;
    this.#requests = new LoginRequests(deps.store, deps.now);
  }

  /** The fingerprint of the cluster's CA. */
  get fingerprint(): string {
    return this.#deps.cluster.authority.fingerprint;
  }

  /**
   * Starts a request, for anyone.
   * @throws ShoalError `resource_exhausted`
   */
  async start({ csrPem, client, address }: Requester): Promise<CliLoginStarted> {
    const { cluster, now } = this.#deps;
    this.#checkLimit(this.#startsByAddress, addressGroup(address), 'Too many logins from this address');
    this.#startsByAddress.count(addressGroup(address), now());
    const secret = newSecret();
    const fields = { csrPem, address, client: plainText(client, 100), secretHash: hashOf(secret) };
    return {
      code: await this.#attempts.run(() => this.#requests.add(fields)),
      secret,
      expiresInSeconds: requestMs / 1000,
      intervalSeconds: 1,
      clusterId: cluster.id,
      clusterName: cluster.name,
      caPem: cluster.authority.certificatePem,
    };
  }

  /**
   * The request that waits with this code.
   * @throws ShoalError `not_found`; `resource_exhausted` after ten wrong codes; `permission_denied` without a
   * browser's session
   */
  async get(code: string, actor: Actor): Promise<CliLoginView> {
    await this.#browserSession(actor);
    return viewOf((await this.#waiting(code, actor)).value, actor);
  }

  /** Approves or denies a request, once. Throws like `get`. */
  async decide(code: string, result: 'approved' | 'denied', actor: Actor): Promise<CliLoginView> {
    const decision = { result, session: await this.#browserSession(actor) };
    const found = await this.#waiting(code, actor);
    if (!(await this.#requests.replace(found, { ...found.value, decision }))) throw unknownCode();
    return viewOf(found.value, actor);
  }

  /**
   * Returns the certificate of an approved request, once; undefined while it waits.
   * @throws ShoalError `not_found`, `permission_denied` if it was denied, `invalid_input` for a bad signing request
   */
  async finish(code: string, secret: string): Promise<CliLoginGrant | undefined> {
    const found = await this.#requests.find(code);
    if (found === undefined || !isSecretOf(secret, found.value.secretHash)) throw unknownCode();
    const { decision } = found.value;
    if (decision === undefined) return undefined;
    if (!(await this.#requests.replace(found, undefined))) throw unknownCode();
    if (decision.result === 'denied')
      throw new ShoalError('cli-login-denied', 'The login was denied in the console');
    // An approval ends with its session: after a new password, a removal or a restore.
    const approver = await this.#deps.sessions.get(decision.session);
    if (approver === undefined) throw unknownCode();
    return this.issue(approver.user, found.value);
  }

  /** Creates a session for the user, and the certificate that belongs to it. */
  async issue(user: User, { csrPem, client, address }: Requester): Promise<CliLoginGrant> {
    const { cluster, sessions, commandAddresses, now } = this.#deps;
    const { certificatePem, notAfter } = await cluster.authority.issueUser({
      csrPem,
      clusterId: cluster.id,
      name: user.name,
      days: loginHours / 24,
      now: now(),
    });
    const secret = certificateFingerprint(new X509Certificate(certificatePem));
    const { session } = await sessions.create(user, {
      kind: 'cli',
      secret,
      client,
      address,
      expiresAt: notAfter,
    });
    return {
      user: user.name,
      certificatePem,
      expiresAt: session.expiresAt,
      servers: commandAddresses.all,
      ...commandAddresses.others,
    };
  }

  /** Ends the caller's session. */
  async logOut(actor: Actor): Promise<void> {
    const { sessions } = this.#deps;
    await sessions.end((await sessions.ofActor(actor)).session.id);
  }

  /** A login that could approve the next one would never end. */
  async #browserSession(actor: Actor): Promise<string> {
    const { session } = await this.#deps.sessions.ofActor(actor);
    if (session.kind === 'browser') return session.id;
    throw new ShoalError('cli-login-needs-browser', 'Logins can only be approved in the console');
  }

  #waiting(code: string, { name }: Actor): Promise<Stored<LoginRequest>> {
    return this.#attempts.run(async () => {
      this.#checkLimit(this.#wrongCodesByUser, name, 'Too many wrong codes');
      const found = await this.#requests.find(code);
      if (found !== undefined && found.value.decision === undefined) return found;
      this.#wrongCodesByUser.count(name, this.#deps.now());
      throw unknownCode();
    });
  }

  #checkLimit(limiter: RateLimiter, key: string, message: string): void {
    const seconds = Math.ceil(limiter.waitMs(key, this.#deps.now()) / 1000);
    if (seconds > 0)
      throw new ShoalError('cli-login-rate-limited', message, { hint: `Try again in ${seconds} seconds.` });
  }
}
