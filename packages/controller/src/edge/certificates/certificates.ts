import {
  type AcmeView,
  type CertificateNodeView,
  type CertificateOperations,
  type CertificateUse,
  type CertificateView,
  type Logger,
  listed,
  SerialQueue,
  ShoalError,
  utcTime,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { browserWarning } from '../../records/certificates/browser-warning.js';
import {
  type CertificateStore,
  validateCertificateName,
} from '../../records/certificates/certificate-store.js';
import { certificateUsers, checkCovers } from '../../records/certificates/certificate-users.js';
import { checkValidity } from '../../records/certificates/check-validity.js';
import { clusterCertificate } from '../../records/certificates/cluster-certificate.js';
import { importFiles } from '../../records/certificates/import/import-files.js';
import type { NewCertificate, StoredCertificate } from '../../records/certificates/stored-certificate.js';
import type { NodePlace, RevisionContent } from '../../records/manifests/manifests.js';

type Input<N extends keyof CertificateOperations> = CertificateOperations[N]['input'];

type Users = ReturnType<typeof certificateUsers>;

/** Runs in the queue before a change, and may refuse it. */
type Check = () => Promise<void>;

export interface CertificatesDeps {
  readonly certificateStore: CertificateStore;
  /** The revisions that nodes run, or are about to run. */
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  readonly places: () => readonly NodePlace[];
  readonly delivery: { nodesOf(name: string): readonly CertificateNodeView[] };
  readonly acme: {
    viewOf(name: string): AcmeView | undefined;
    /** Starts the order of a new version. */
    renew(name: string, by: string): Promise<unknown>;
    /** Stops renewing it. */
    forget(name: string): Promise<unknown>;
  };
  /** Shared with commits, so that a certificate isn't removed while a commit starts to use it. */
  readonly queue: SerialQueue;
  readonly timeline: {
    add(event: { kind: 'certificate'; by: string; text: string; link: string | null }): void;
  };
  readonly logger: Logger;
  readonly now: () => number;
}

/** Lists, adds, renews and removes the certificates that services use. */
export class Certificates {
  readonly #deps: CertificatesDeps;
  /** Each import is a process. */
  readonly #imports = new SerialQueue();
  #known: { readonly from: readonly unknown[]; readonly users: Users } | undefined;

  constructor(deps: CertificatesDeps) {
    this.#deps = deps;
    deps.certificateStore.onChange((name) => this.#recordVersion(name));
  }

  /** By name. */
  async list(): Promise<readonly CertificateView[]> {
    const users = await this.#users();
    return this.#deps.certificateStore.list().map((one) => this.#view(one, users.get(one.name)));
  }

  /** @throws ShoalError `not_found` */
  async get(name: string): Promise<CertificateView> {
    const { certificateStore, now } = this.#deps;
    const [users, previous] = await Promise.all([this.#users(), certificateStore.previous(name)]);
    const canRestore = previous !== undefined && (previous.notAfter ?? Infinity) > now();
    return { ...this.#view(certificateStore.require(name), users.get(name)), canRestore };
  }

  /** Imports files as a new version, unless the newest has the same chain. @throws ShoalError `invalid_input` */
  async add(input: Input<'certificate.add'>, actor: Actor, check?: Check): Promise<CertificateView> {
    const { certificateStore, now } = this.#deps;
    const { name, files, password } = input;
    validateCertificateName(name);
    await check?.();
    const imported = await this.#imports.run(() => importFiles({ files, password, now: now() }));
    checkCovers({ name, hosts: imported.hosts }, [], input.hosts);
    return this.#change(input, check, async () => {
      const present = certificateStore.get(name);
      if (present?.source === 'imported' && present.chain === imported.chain) return;
      await this.#put({ ...imported, name, source: 'imported', by: actor.name });
    });
  }

  /** Lets the cluster's CA issue it to each node that uses it. */
  issue(input: Input<'certificate.issue'>, actor: Actor): Promise<CertificateView> {
    return this.#change(input, undefined, () => this.#put(clusterCertificate(input, actor.name)));
  }

  /** @throws ShoalError `not_found`, `failed_precondition` for an imported certificate */
  async renew(input: Input<'certificate.renew'>, actor: Actor, check?: Check): Promise<CertificateView> {
    const { certificateStore, acme } = this.#deps;
    const { name } = input;
    if (input.previous === true) return this.#change(input, check, () => this.#restorePrevious(name, actor));
    if (certificateStore.get(name)?.source === 'acme') {
      await check?.();
      certificateStore.checkBase(input);
      await acme.renew(name, actor.name);
      return this.get(name);
    }
    return this.#change(input, check, async () => {
      const present = certificateStore.require(name);
      if (present.source === 'cluster') return this.#put({ ...present, by: actor.name });
      throw new ShoalError(
        'certificate-not-renewable',
        `Certificate "${name}" was imported, so Shoal can't renew it`,
        {
          hint: `Add the new files under the same name: shoal certificate add ${name} FILE...`,
        },
      );
    });
  }

  /** @throws ShoalError `not_found`, `failed_precondition` */
  remove(input: Input<'certificate.remove'>, actor: Actor, check?: Check): Promise<void> {
    const { certificateStore, acme, queue, timeline, logger } = this.#deps;
    const { name, force = false } = input;
    return queue.run(async () => {
      await check?.();
      certificateStore.checkBase(input);
      certificateStore.require(name);
      const services = ((await this.#users()).get(name) ?? []).map(({ service }) => service);
      if (services.length > 0 && !force) {
        throw new ShoalError(
          'certificate-in-use',
          `Certificate "${name}" is used by ${listed(services, 5)}`,
          {
            hint: ({ Apply }) =>
              `${Apply} a spec without it first. With --force, nodes that have it keep working, but others can't get it.`,
          },
        );
      }
      // In this order, a failure can't leave a certificate that is never renewed.
      await certificateStore.remove(name);
      await acme.forget(name);
      timeline.add({
        kind: 'certificate',
        by: actor.name,
        text: `${actor.name} removed certificate ${name}`,
        link: null,
      });
      logger.info({ certificate: name, by: actor.name }, 'certificate removed');
    });
  }

  async #change(
    input: Pick<Input<'certificate.add'>, 'name' | 'basedOn'>,
    check: Check | undefined,
    run: () => Promise<void>,
  ): Promise<CertificateView> {
    await this.#deps.queue.run(async () => {
      await check?.();
      this.#deps.certificateStore.checkBase(input);
      await run();
    });
    return this.get(input.name);
  }

  async #restorePrevious(name: string, { name: by }: Actor): Promise<void> {
    const { certificateStore, acme, now } = this.#deps;
    certificateStore.require(name);
    const previous = await certificateStore.previous(name);
    if (previous === undefined) {
      throw new ShoalError('certificate-no-previous', `Certificate "${name}" has no previous version`);
    }
    if (previous.source === 'cluster') return this.#put({ ...previous, by });
    checkValidity(`The previous version of certificate "${name}"`, previous, now());
    const source = acme.viewOf(name) === undefined ? 'imported' : previous.source;
    return this.#put({ ...certificateStore.unseal(previous), name, source, hosts: previous.hosts, by });
  }

  async #put(added: NewCertificate & { readonly hosts: readonly string[] }): Promise<void> {
    const { certificateStore, revisionsInUse, acme, logger } = this.#deps;
    const { name, source, by } = added;
    checkCovers(added, await revisionsInUse());
    const { version } = await certificateStore.put(added);
    if (source !== 'acme') await acme.forget(name);
    logger.info({ certificate: name, version, source, by }, 'certificate stored');
  }

  /** Also for versions from ACME. */
  #recordVersion(name: string): void {
    const stored = this.#deps.certificateStore.get(name);
    if (stored === undefined) return;
    const { updatedBy: by, version, notAfter } = stored;
    const until = notAfter === null ? "from the cluster's CA" : `valid until ${utcTime(notAfter)}`;
    const text = `${by} stored version ${version} of certificate ${name}, ${until}`;
    this.#deps.timeline.add({ kind: 'certificate', by, text, link: `/certificates/${name}` });
  }

  /** Alerts ask every few seconds, so the answer is kept until revisions or nodes change. */
  async #users(): Promise<Users> {
    if (this.#deps.certificateStore.list().length === 0) return new Map();
    const contents = await this.#deps.revisionsInUse();
    const places = this.#deps.places();
    const from = [...contents, JSON.stringify(places)];
    const known = this.#known;
    if (known?.from.length === from.length && from.every((one, index) => one === known.from[index])) {
      return known.users;
    }
    this.#known = { from, users: certificateUsers(contents, places) };
    return this.#known.users;
  }

  #view(stored: StoredCertificate, usedBy: readonly CertificateUse[] = []): CertificateView {
    const { name, source, hosts, version, updatedAt, updatedBy } = stored;
    const nodes = this.#deps.delivery.nodesOf(name);
    const chain = stored.source === 'cluster' ? [] : stored.details;
    const ends = nodes.flatMap(({ notAfter }) => notAfter ?? []);
    const warning = browserWarning(chain);
    return {
      name,
      source,
      hosts,
      version,
      issuer: chain[0]?.issuer ?? "the cluster's CA",
      notAfter: stored.notAfter ?? (ends.length === 0 ? null : Math.min(...ends)),
      ...(stored.source === 'cluster' && { days: stored.days }),
      chain,
      ...(warning && { warning }),
      updatedAt,
      updatedBy,
      usedBy,
      nodes,
      acme: this.#deps.acme.viewOf(name) ?? null,
    };
  }
}
