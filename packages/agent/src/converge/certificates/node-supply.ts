import type { Logger, SupplyReport } from '@shoal/common';
import { crlFileName } from '../../trust/certificates/certificate-files.js';
import { CertificateKeeper, type KeeperOptions } from '../../trust/certificates/certificate-keeper.js';
import { Issuer, type SignCertificate } from '../../trust/certificates/issuer.js';
import { type CredentialBundle, heldOf } from '../../trust/certificates/supply.js';
import type { HostAccess } from '../context/host-access.js';
import { unsettledServices } from '../model/failures.js';
import type { Outcome, Purpose } from '../model/outcome.js';
import type { RenderedService } from '../model/rendered.js';
import { CandidateSelector } from './candidate-selector.js';
import { keySetReport, usedKeySets } from './key-set-report.js';
import { PublishedWatch } from './published-watch.js';
import { type DryRunCredentials, ServiceSupply, type ServiceSupplyOptions } from './service-supply.js';
import { supplyReport } from './supply-report.js';

export interface NodeSupplyOptions extends Pick<KeeperOptions, 'dataDir' | 'secrets'> {
  readonly host: HostAccess;
  readonly sign: SignCertificate | undefined;
  readonly logger: Logger;
  /** The next rendering or report may differ. */
  readonly changed: () => void;
  /** Only the next report may differ. */
  readonly reportChanged: () => void;
}

/** Follows the controller's certificates, signing keys and challenges from their arrival until they are deleted. */
export class NodeSupply {
  readonly services: ServiceSupply;
  readonly #options: NodeSupplyOptions;
  readonly #parts: ServiceSupplyOptions;
  readonly #published: PublishedWatch;
  /** The rollback of these services failed, so their files may name any certificate. */
  readonly #halfUndone = new Set<string>();

  constructor(options: NodeSupplyOptions) {
    const { host } = options;
    const keeper = new CertificateKeeper({ ...options, directory: host.paths.certificates });
    const issuer = new Issuer({ ...options, keeper, clock: host.clock, changed: () => this.#changed() });
    this.#options = options;
    this.#parts = { host, keeper, issuer, selector: new CandidateSelector() };
    this.#published = new PublishedWatch(options.reportChanged);
    this.services = new ServiceSupply(this.#parts);
  }

  /** Call this after loading the secrets. */
  async start(): Promise<void> {
    await this.#parts.keeper.load();
    this.#watchPublished();
    this.#parts.issuer.update();
  }

  async stop(): Promise<void> {
    this.#parts.issuer.stop();
    this.#published.stop();
    await this.#save();
  }

  /** Replaces the previous supply. Throws if a chain can't be read. */
  accept(supply: CredentialBundle): void {
    const isNew = this.#parts.keeper.accept(supply);
    this.#parts.issuer.update();
    if (isNew) this.#changed();
  }

  /** The CA of the services' certificates as PEM; empty: unknown. */
  get ca(): string {
    return this.#parts.keeper.ca;
  }

  /** Repeats failed renewals at once. */
  retry(): void {
    this.#parts.issuer.update();
  }

  /** Runs a dry run with those of the certificates that the node doesn't have, and deletes them afterwards. */
  async borrowing<T>(
    { pairs, orders, ca, keySets = [] }: CredentialBundle,
    check: (borrowed: DryRunCredentials) => Promise<T>,
  ): Promise<T> {
    const { keeper, issuer } = this.#parts;
    const isMissing = ({ name }: { name: string }): boolean => keeper.newest(name) === undefined;
    const issued = await Promise.all(orders.filter(isMissing).map((order) => issuer.issue(order)));
    const certificates = [...pairs.filter(isMissing).map(heldOf), ...issued, ...keySets];
    return keeper.borrowing(certificates, () => check({ certificates, ca }));
  }

  /** An attempt with these services has ended. */
  applied(services: readonly RenderedService[], purpose: Purpose, outcome: Outcome): void {
    this.#watchPublished();
    if (outcome.kind === 'done') {
      for (const { name } of services) this.#halfUndone.delete(name);
      if (purpose === 'manifest') {
        if (unsettledServices(this.#options.host.state.current).length === 0) this.#halfUndone.clear();
        this.#parts.selector.retryNow();
      }
      // Candidates that had to wait are next.
      if (this.#hasWaiting()) this.#options.changed();
    }
    if (outcome.kind !== 'failed') return;
    if (!outcome.failure.undone) this.#halfUndone.add(outcome.failure.service);
    // A new manifest or a repair can fail for reasons of its own.
    if (purpose !== 'facts') return;
    const versions = services.find(({ name }) => name === outcome.failure.service)?.supplied;
    if (versions !== undefined && this.services.failed(outcome.failure, versions)) this.#options.changed();
  }

  /** Deletes the older certificates that no service uses. Call this between attempts. */
  async tidy(): Promise<void> {
    const { manifest, services } = this.#options.host.state.current;
    // Without a state, services of an earlier agent may be running with the files.
    if (manifest === null || this.#halfUndone.size > 0) return;
    const used = services.flatMap(({ supplied }) => Object.entries(supplied?.certificates ?? {}));
    const crls = services.flatMap(({ supplied }) => supplied?.trust?.crl ?? []).map(crlFileName);
    await this.#parts.keeper
      .keepOnly([...used.map(([name, id]) => ({ name, id })), ...crls])
      .catch(this.#log("unused certificates couldn't be deleted"));
  }

  report(): SupplyReport | null {
    const [report, keySets] = [supplyReport(this.#parts), keySetReport(this.#parts, this.#published)];
    return keySets.length === 0 ? report : { ...report, keySets };
  }

  /** Whether a service has an older version of something in force than the node has. */
  #hasWaiting(): boolean {
    const { keeper } = this.#parts;
    if (supplyReport(this.#parts)?.certificates?.some(({ pending }) => pending)) return true;
    return usedKeySets(this.#parts).some(({ held }) => (keeper.newestHeld(held.name) ?? held) !== held);
  }

  #watchPublished(): void {
    this.#published.watch(usedKeySets(this.#parts).flatMap(({ publications }) => publications));
  }

  #changed(): void {
    void this.#save();
    this.#options.changed();
  }

  #save(): Promise<void> {
    return this.#parts.keeper.save().catch(this.#log("the certificates couldn't be saved"));
  }

  #log(message: string): (err: unknown) => void {
    return (err) => this.#options.logger.error({ err }, message);
  }
}
