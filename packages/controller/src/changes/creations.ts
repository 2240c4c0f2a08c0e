import { type BlueprintSet, type Logger, type PlanCreate, type Spec, withImplied } from '@shoal/common';
import { allStaged, type StagedChange } from '../base/store/staged.js';
import { type AuditRecord, auditWrite } from '../records/audit/audit.js';
import type { BlueprintLibrary } from '../records/blueprints/blueprint-library.js';
import type { CertificateStore } from '../records/certificates/certificate-store.js';
import { clusterCertificate } from '../records/certificates/cluster-certificate.js';
import type { ClusterCertificate } from '../records/certificates/stored-certificate.js';
import { randomSecret } from '../records/vault/random-secret.js';
import { newestSecrets, secretsOf } from '../records/vault/secrets.js';
import type { SecretsInUse, StoredValue, Vault } from '../records/vault/vault.js';
import { attachedValues, type OpenedAttachments } from './attachments.js';
import { keepSecrets, type Subset } from './edits/subset.js';
import type { Scopes } from './scopes/scopes.js';

export interface CreationsDeps {
  readonly vault: Pick<Vault, 'newest' | 'value' | 'current' | 'versions' | 'versionWith' | 'stage'>;
  readonly secretsInUse: () => Promise<SecretsInUse>;
  readonly library: Pick<BlueprintLibrary, 'stage'>;
  readonly scopes: Pick<Scopes, 'settableSecrets'>;
  readonly certificateStore: Pick<CertificateStore, 'get' | 'stage'>;
  readonly logger: Logger;
}

/** Who commits which revision, and when. */
interface Commit {
  readonly actor: AuditRecord['actor'];
  readonly revision: number;
  readonly at: number;
}

/** The new secrets, certificates and blueprints of a spec. They exist only in memory until `staged` is committed. */
export interface Creation {
  /** The spec with what its logins and off-site backups need. */
  readonly spec: Spec;
  /** Undefined: nothing is missing. */
  readonly missing: PlanCreate | undefined;
  /** `missing`, and the secrets that only exist in attachments. */
  readonly created: PlanCreate;
  /** The random values, and those in `attached`. */
  readonly secrets: readonly StoredValue[];
  /** The attached values that differ from the current or the newest ones. */
  readonly attached: readonly StoredValue[];
  /** For those of them that the vault still has from earlier: the newest version with the same value. */
  readonly repeated: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
  readonly certificates: readonly ClusterCertificate[];
  /**
   * The current version of each secret that the spec uses, including the new ones. `subset`: see `keepSecrets`.
   * @throws ShoalError `spec-secret-missing`
   */
  versions(subset?: Subset): Readonly<Record<string, string>>;
  /** The writes, with the audit records of `secret.set`, `certificate.issue` and `blueprint.add`. */
  staged(commit: Commit): StagedChange;
}

/**
 * Makes the secrets and certificates that a spec lists in `create` or that its logins need, if they don't exist. Adds
 * the attached secrets and blueprints that it uses.
 */
export class Creations {
  readonly #deps: CreationsDeps;

  constructor(deps: CreationsDeps) {
    this.#deps = deps;
  }

  /**
   * Stores nothing. Each call makes other values.
   * @throws ShoalError `resource_exhausted` above the cluster's limits, `failed_precondition` without secrets.key;
   * like `attachedValues` and `BlueprintLibrary.stage`
   */
  async prepare(
    { spec, blueprints }: { readonly spec: Spec; readonly blueprints: BlueprintSet },
    by: string,
    {
      createsNothing = false,
      attached,
    }: { readonly createsNothing?: boolean; readonly attached?: OpenedAttachments | undefined },
  ): Promise<Creation> {
    const { vault, certificateStore, secretsInUse, library, scopes } = this.#deps;
    const complete = withImplied(spec, blueprints);
    const create = createsNothing ? {} : (complete.create ?? {});
    const used = new Set(Object.values(spec.services).map(({ blueprint }) => blueprints.get(blueprint)));
    const uploads =
      attached &&
      (await library.stage(
        attached.blueprints.filter((one) => used.has(one)),
        attached.actor,
      ));
    const given = attached && (await attachedValues(attached, new Set(secretsOf(complete)), scopes, vault));
    const inUse = await secretsInUse();
    const changed = [...(given?.values ?? [])].filter(([name, value]) => {
      const current = vault.current(name, inUse);
      return current !== vault.newest(name) || vault.versionWith(name, value, [current]) === undefined;
    });
    const repeated = changed.flatMap(([name, value]) => {
      const version = vault.versionWith(name, value, vault.versions(name).toReversed());
      return version === undefined ? [] : [[name, version]];
    });
    const fromFiles = vault.stage(new Map(changed), by, { inUse, isAttached: true });
    const isNew = (name: string): boolean => vault.newest(name) === undefined;
    const names = (create.secrets ?? []).filter((name) => isNew(name) && !given?.values.has(name));
    const random = vault.stage(new Map(names.map((name) => [name, randomSecret()])), by);
    const secrets = [...random.stored, ...fromFiles.stored];
    const stagedVersions = new Map(secrets.map(({ name, version }) => [name, version]));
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
      stagedVersions.get(name) ?? vault.current(name, inUse);
    const written = { ...missing, secrets: [...stagedVersions.keys()] };
    return {
      spec: complete,
      missing: names.length + missing.certificates.length === 0 ? undefined : missing,
      created: { ...missing, secrets: written.secrets.filter(isNew) },
      secrets,
      attached: fromFiles.stored,
      repeated: Object.fromEntries(repeated),
      warnings: given?.warnings ?? [],
      certificates: certificates.stored,
      versions(subset) {
        const next = { spec, blueprints, secrets: newestSecrets(complete, { newest }) };
        return subset
          ? keepSecrets(subset, next, (name, version) => vault.value(name, version), given?.values)
          : next.secrets;
      },
      staged: (commit) =>
        allStaged([
          random,
          fromFiles,
          certificates,
          ...(uploads ? [uploads] : []),
          this.#recorded(written, uploads?.added ?? [], commit),
        ]),
    };
  }

  #recorded(
    { secrets, certificates }: PlanCreate,
    blueprints: readonly string[],
    { actor, revision, at }: Commit,
  ): StagedChange {
    const { logger } = this.#deps;
    const audit = (operation: string, input: object) =>
      auditWrite({ at, actor, operation, input: { ...input, revision }, outcome: 'ok' });
    return {
      compare: [],
      writes: [
        ...secrets.map((name) => audit('secret.set', { name })),
        ...certificates.map((certificate) => audit('certificate.issue', certificate)),
        ...blueprints.map((name) => audit('blueprint.add', { name })),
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
