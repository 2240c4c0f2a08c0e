import { type BlueprintSet, type Logger, type PlanCreate, type Spec, withLogins } from '@shoal/common';
import { allStaged, type Staged } from '../base/store/staged.js';
import { type AuditRecord, auditWrite } from '../records/audit/audit.js';
import type { CertificateStore } from '../records/certificates/certificate-store.js';
import { clusterCertificate } from '../records/certificates/cluster-certificate.js';
import type { ClusterCertificate } from '../records/certificates/stored-certificate.js';
import { randomSecret } from '../records/vault/random-secret.js';
import { newestSecrets } from '../records/vault/secrets.js';
import type { StoredValue, Vault } from '../records/vault/vault.js';

export interface CreationsComponents {
  readonly vault: Pick<Vault, 'newest' | 'stage'>;
  readonly certificateStore: Pick<CertificateStore, 'get' | 'stage'>;
  readonly logger: Logger;
}

/** Who commits which revision, and when. */
interface Commit {
  readonly actor: AuditRecord['actor'];
  readonly revision: number;
  readonly at: number;
}

/** The new secrets and certificates of a spec. They exist only in memory until `staged` is committed. */
export interface Creation {
  /** The spec with what its logins need. */
  readonly spec: Spec;
  /** Undefined: nothing is missing. */
  readonly missing: PlanCreate | undefined;
  readonly secrets: readonly StoredValue[];
  readonly certificates: readonly ClusterCertificate[];
  /**
   * The newest version of each secret that the spec uses, including the new ones.
   * @throws ShoalError `spec-secret-missing`
   */
  versions(): Record<string, string>;
  /** The writes, with the audit records of `secret.set` and `certificate.issue`. */
  staged(commit: Commit): Staged;
}

/** Makes the secrets and certificates that a spec lists in `create` or that its logins need, if they don't exist. */
export class Creations {
  readonly #parts: CreationsComponents;

  constructor(parts: CreationsComponents) {
    this.#parts = parts;
  }

  /**
   * Stores nothing. Each call makes other values.
   * @throws ShoalError `resource_exhausted` above the cluster's limits, `failed_precondition` without secrets.key
   */
  prepare(spec: Spec, blueprints: BlueprintSet, by: string, createsNothing = false): Creation {
    const { vault, certificateStore } = this.#parts;
    const complete = withLogins(spec, blueprints);
    const create = createsNothing ? {} : (complete.create ?? {});
    const names = (create.secrets ?? []).filter((name) => vault.newest(name) === undefined);
    const secrets = vault.stage(new Map(names.map((name) => [name, randomSecret()])), by);
    const certificates = certificateStore.stage(
      Object.entries(create.certificates ?? {})
        .filter(([name]) => certificateStore.get(name) === undefined)
        .map(([name, { hosts }]) => clusterCertificate({ name, hosts }, by)),
    );
    const missing = {
      secrets: names,
      certificates: certificates.stored.map(({ name, hosts }) => ({ name, hosts })),
    };
    const newest = (name: string): string | undefined =>
      secrets.stored.find((one) => one.name === name)?.version ?? vault.newest(name);
    return {
      spec: complete,
      missing: names.length + missing.certificates.length === 0 ? undefined : missing,
      secrets: secrets.stored,
      certificates: certificates.stored,
      versions: () => newestSecrets(complete, { newest }),
      staged: (commit) => allStaged([secrets, certificates, this.#recorded(missing, commit)]),
    };
  }

  #recorded({ secrets, certificates }: PlanCreate, { actor, revision, at }: Commit): Staged {
    const { logger } = this.#parts;
    const audit = (operation: string, input: object) =>
      auditWrite({ at, actor, operation, input: { ...input, revision }, outcome: 'ok' });
    return {
      compare: [],
      writes: [
        ...secrets.map((name) => audit('secret.set', { name })),
        ...certificates.map((certificate) => audit('certificate.issue', certificate)),
      ],
      committed() {
        const by = actor.name;
        for (const name of secrets) logger.info({ secretName: name, revision, by }, 'secret created');
        for (const { name } of certificates)
          logger.info({ certificate: name, revision, by }, 'certificate created');
      },
    };
  }
}
