import {
  type AcmeProgress,
  type AcmeView,
  type Logger,
  type OperationInput,
  type ProxySettings,
  ShoalError,
  utcTime,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import {
  type CertificateStore,
  validateCertificateName,
} from '../../records/certificates/certificate-store.js';
import type { Disclose } from '../../records/vault/disclosure.js';
import { Accounts } from './accounts.js';
import { CaConnection, type CaTiming } from './ca-connection.js';
import { type AnswerChallenges, ChallengeHosts } from './challenge-hosts.js';
import { type Job, obtain } from './obtain.js';
import type { OrderProgress } from './order-progress.js';
import { type OrderSettings, orderSettingsOf } from './order-settings.js';
import { Planner } from './planner.js';
import { registrationOf } from './registration.js';
import { Renewals } from './renewals.js';
import { alreadyOrdering, Runs } from './runs.js';
import { blockedUntil, newRenewal, type Renewal, replacing, viewOfRenewal } from './schedule.js';
import type { DnsProvider } from './settings.js';

/** What `Acme` needs. */
export interface AcmeDeps {
  readonly store: Store;
  readonly certificateStore: CertificateStore;
  readonly disclose: Disclose;
  /** The vault's key, or why it can't be used. */
  readonly sealingKey: Buffer | ShoalError;
  readonly dnsProviders: readonly DnsProvider[];
  readonly proxy?: ProxySettings | undefined;
  readonly answerChallenges: AnswerChallenges;
  /** Throws if services need the certificate for other hosts. */
  readonly checkHosts: (certificate: { name: string; hosts: readonly string[] }) => Promise<void>;
  /** While true, nothing starts on schedule. */
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
  /** For tests. */
  readonly timing?: CaTiming;
}

const checkEveryMs = 10_000;
/** Who stores scheduled renewals. A user with this name would own them, so it has a space. */
const scheduleName = 'the controller';

const interrupted = new ShoalError('acme-interrupted', 'The controller stopped during the order', {
  hint: 'A renewal is retried automatically. Start a first order again.',
});

/** Orders certificates from ACME CAs, and renews them. */
export class Acme {
  readonly #deps: AcmeDeps;
  readonly #stopping = new AbortController();
  readonly #runs = new Runs();
  readonly #accounts: Accounts;
  readonly #renewals: Renewals;
  readonly #planner: Planner;
  readonly #challengeHosts: ChallengeHosts;
  #round: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: AcmeDeps) {
    this.#deps = deps;
    this.#accounts = new Accounts(deps.store, deps.sealingKey);
    this.#renewals = new Renewals(deps.store);
    this.#planner = new Planner({
      ...deps,
      renewals: this.#renewals,
      connect: (settings) => this.#connect(settings),
      signal: this.#stopping.signal,
    });
    this.#challengeHosts = new ChallengeHosts({
      accounts: this.#accounts,
      orders: () => [...this.#renewals.list(), ...this.#runs.jobs()].map(({ settings }) => settings),
      answerChallenges: deps.answerChallenges,
      signal: this.#stopping.signal,
    });
  }

  /** Starts the schedule. Its first round waits too, so that balancers can connect. */
  async start(): Promise<void> {
    await this.#renewals.load();
    // After a restore, certificates can be adopted from the nodes together with their renewals.
    this.#deps.certificateStore.onChange((name) => {
      this.#renewals
        .reload(name)
        .catch((err: unknown) => this.#deps.logger.warn({ err }, 'renewal not read'));
    });
    await this.#planner.failClaimed(interrupted);
    this.#timer = setInterval(() => void this.runIfDue(), checkEveryMs);
  }

  /** Cancels the orders in progress. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopping.abort(interrupted);
    await Promise.all([this.#round, this.#runs.idle()]);
  }

  /** Undefined unless the certificate is from an ACME CA. */
  viewOf(name: string): AcmeView | undefined {
    const renewal = this.#renewalOf(name);
    return renewal && viewOfRenewal(renewal, this.#deps.now());
  }

  /**
   * Starts an order; `follow` has its outcome. It replaces a certificate of that name only if it succeeds.
   * @throws ShoalError `invalid_input`, `conflict`, `failed_precondition`
   */
  async order(input: OperationInput<'certificate.order'>, actor: Actor): Promise<void> {
    const { name } = input;
    validateCertificateName(name);
    const settings = orderSettingsOf(input, this.#deps.dnsProviders);
    const secrets = await this.#deps.disclose(actor);
    const registration = await registrationOf(input, (secret) =>
      secrets.reveal({ name: secret, purpose: 'acme-binding', to: settings.directory }),
    );
    this.#deps.certificateStore.checkBase(input);
    const job = { name, settings, registration, by: actor.name };
    void this.#runs.start(job, (progress) => this.#attempt(job, progress));
  }

  /**
   * Starts a renewal now; `follow` has its outcome.
   * @throws ShoalError `conflict` if one is in progress, `resource_exhausted` while the CA asks to wait
   */
  async renew(name: string, by: string): Promise<void> {
    await this.#planner.followCertificate(name);
    const renewal = this.#renewalOf(name);
    if (renewal === undefined) throw new ShoalError('acme-order-unknown', `"${name}" isn't from an ACME CA`);
    const now = this.#deps.now();
    const until = blockedUntil(renewal, now);
    if (until > now) {
      throw new ShoalError('acme-ca-limit', `The CA has asked not to retry before ${utcTime(until)}`, {
        hint: 'Shoal retries automatically after that.',
      });
    }
    if (!(await this.#claim(renewal))) throw alreadyOrdering(name);
    void this.#renew(renewal, by);
  }

  /** The steps of the newest order of a name, until it ends. @throws ShoalError its failure, or `not_found` */
  follow(name: string, signal: AbortSignal): AsyncIterable<AcmeProgress> {
    return this.#runs.progressOf(name).follow(signal);
  }

  /** Stops renewing a certificate. */
  async forget(name: string): Promise<void> {
    const renewal = this.#renewals.get(name);
    if (renewal !== undefined) await this.#renewals.remove(renewal);
  }

  /** Does what is due, for one certificate after another. Never rejects. */
  runIfDue(): Promise<void> {
    this.#round ??= this.#runRound().finally(() => {
      this.#round = undefined;
    });
    return this.#round;
  }

  async #runRound(): Promise<void> {
    const tasks = this.#renewals.list().map((renewal) => () => this.#renewIfDue(renewal.name));
    const update = () => this.#challengeHosts.update();
    for (const task of [update, ...tasks, update]) {
      if (this.#deps.isPaused() || this.#stopping.signal.aborted) return;
      await task().catch((error: unknown) => this.#deps.logger.warn({ err: error }, 'ACME schedule failed'));
    }
  }

  async #renewIfDue(name: string): Promise<void> {
    const renewal = await this.#planner.due(name);
    if (renewal === undefined || this.#deps.isPaused()) return;
    if (await this.#claim(renewal)) await this.#renew(renewal, scheduleName);
  }

  /** Undefined after the certificate was removed, or replaced from another source. */
  #renewalOf(name: string): Renewal | undefined {
    return this.#deps.certificateStore.get(name)?.source === 'acme' ? this.#renewals.get(name) : undefined;
  }

  async #claim(renewal: Renewal): Promise<boolean> {
    return !this.#runs.isRunning(renewal.name) && this.#planner.claim(renewal);
  }

  #renew(renewal: Renewal, by: string): Promise<void> {
    const { name, settings, issued } = renewal;
    const job = { name, settings, registration: {}, by, replaces: issued.renewalId };
    return this.#runs.start(job, (progress) =>
      this.#attempt(job, progress).catch(async (error: ShoalError) => {
        if (error !== interrupted) await this.#planner.fail(renewal, error);
        throw error;
      }),
    );
  }

  async #attempt(job: Job, progress: OrderProgress): Promise<void> {
    const { certificateStore, checkHosts, dnsProviders, logger, now } = this.#deps;
    const { name, settings, by } = job;
    const { signal } = this.#stopping;
    const connection = this.#connect(settings);
    const expectedVersion = certificateStore.get(name)?.version ?? null;
    const report = (text: string) => {
      logger.info({ certificate: name }, text);
      progress.add(text);
    };
    try {
      await checkHosts({ name, hosts: settings.hosts });
      const announce = () => this.#challengeHosts.announce();
      const parts = { accounts: this.#accounts, connection, dnsProviders, announce, report, signal, now };
      const { chain, key, issued } = await obtain(job, parts);
      // A spec may have been applied meanwhile.
      await checkHosts({ name, hosts: settings.hosts });
      const renewal = replacing(
        this.#renewalOf(name),
        newRenewal(job, issued, connection.clockAheadMs, now()),
      );
      const writes = [putJson(keys.acmeRenewal(name), renewal)];
      await certificateStore.put({ name, source: 'acme', chain, key, by }, { expectedVersion, writes });
      await this.#renewals.reload(name);
      report(`Stored the certificate, which is valid until ${utcTime(issued.notAfter)}`);
      // The schedule repeats it if it fails.
      await this.#planner.check(renewal).catch(() => undefined);
    } catch (thrown) {
      const error = signal.aborted ? interrupted : ShoalError.from(thrown);
      logger.warn({ certificate: name, err: error }, 'ACME order failed');
      throw error;
    }
  }

  #connect(settings: OrderSettings): CaConnection {
    const { proxy, now, timing } = this.#deps;
    return new CaConnection({ ...settings, proxy, signal: this.#stopping.signal, now, timing });
  }
}
