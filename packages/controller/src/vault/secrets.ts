import type { BlueprintSet, Logger, SecretView, Spec } from '@shoal/common';
import { parseSpec, resolveParams, runsOn, ShoalError, secretReferences, withPlacement } from '@shoal/common';
import type { Actor } from '../audit/actor.js';
import type { NodePlace } from '../manifests/manifests.js';
import type { Revisions } from '../manifests/revisions.js';
import { decodeJson, listJson, numberKey, pagesUnder, putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { SerialQueue } from '../store/serial-queue.js';
import type { Store, Write } from '../store/store.js';
import type { Vault } from './vault.js';

/** Records that a revision uses this version of a secret, key `secret-uses/<name>/<revision>`. */
interface SecretUse {
  readonly revision: number;
  readonly version: string;
}

export interface SecretsComponents {
  readonly store: Store;
  readonly vault: Vault;
  readonly revisions: Revisions;
  readonly places: () => readonly NodePlace[];
  readonly blueprintsOf: (revision: number) => Promise<BlueprintSet>;
  /** Shared with commits, so that a version isn't deleted while a commit starts to use it. */
  readonly queue: SerialQueue;
  readonly logger: Logger;
}

/** Names of the secrets that a spec uses, without duplicates. */
export function secretsOf(spec: Spec): readonly string[] {
  const params = Object.values(spec.services).map(({ params, perSite, perNode }) => [
    params,
    perSite,
    perNode,
  ]);
  return [...new Set([...secretReferences(params)].map(({ name }) => name))].sort();
}

/**
 * Newest versions of the secrets that a spec uses, by name.
 * @throws ShoalError `invalid_input` for an unknown secret
 */
export function newestSecrets(spec: Spec, vault: Pick<Vault, 'newest'>): Record<string, string> {
  const versions: Record<string, string> = {};
  for (const name of secretsOf(spec)) {
    const version = vault.newest(name);
    if (version === undefined) throw new ShoalError('spec-secret-missing', `Unknown secret "${name}"`);
    versions[name] = version;
  }
  return versions;
}

/** @throws ShoalError `failed_precondition` if a value that the revision needs was removed */
export function checkKept(
  versions: Readonly<Record<string, string>>,
  vault: Pick<Vault, 'value'>,
  revision: number,
): void {
  const gone = Object.entries(versions).filter(([name, version]) => vault.value(name, version) === undefined);
  if (gone.length === 0) return;
  const names = gone.map(([name]) => `"${name}"`).join(', ');
  throw new ShoalError(
    'secret-value-removed',
    `Revision ${revision} can't be restored: its value of secret ${names} was removed`,
    { hint: `Set it, then apply that spec again: shoal revision show ${revision} | shoal apply -` },
  );
}

/** The writes that record which versions a revision uses. Those versions are kept as long as the revision. */
export function useWrites(versions: Readonly<Record<string, string>>, revision: number): Write[] {
  return Object.entries(versions).map(([name, version]) =>
    putJson(`${keys.secretUses(name)}${numberKey(revision)}`, { revision, version }),
  );
}

/** Sets, lists and removes secrets, and finds out which revisions use them. */
export class Secrets {
  readonly #parts: SecretsComponents;

  constructor(parts: SecretsComponents) {
    this.#parts = parts;
  }

  /** `check` runs first in the queue, and may refuse. */
  set(name: string, value: string, actor: Actor, check?: () => Promise<void>): Promise<SecretView> {
    const { vault, revisions, queue, logger } = this.#parts;
    return queue.run(async () => {
      await check?.();
      const uses = await this.#uses(name);
      await vault.set(name, value, actor.name, new Set(uses.map(({ version }) => version)));
      logger.info({ secretName: name, version: vault.newest(name), by: actor.name }, 'secret set');
      return this.#view(name, uses, (await revisions.head()).value.latest);
    });
  }

  async list(): Promise<readonly SecretView[]> {
    const { store, vault, revisions } = this.#parts;
    const { latest } = (await revisions.head()).value;
    // All at once, because each read can be a request over the network.
    const uses = new Map(vault.names().map((name): [string, SecretUse[]] => [name, []]));
    for await (const page of pagesUnder(store, keys.allSecretUses)) {
      for (const entry of page) {
        const name = entry.key.slice(keys.allSecretUses.length, entry.key.lastIndexOf('/'));
        uses.get(name)?.push(decodeJson<SecretUse>(entry));
      }
    }
    return Promise.all([...uses].map(([name, own]) => this.#view(name, own, latest)));
  }

  /**
   * Removes a secret. Returns the revisions that need it, which can't be restored any more. `check`: see `set`.
   * @throws ShoalError `not_found`, `failed_precondition`
   */
  remove(
    name: string,
    force: boolean,
    actor: Actor,
    check?: () => Promise<void>,
  ): Promise<readonly number[]> {
    return this.#parts.queue.run(async () => {
      await check?.();
      return this.#remove(name, force, actor);
    });
  }

  async #remove(name: string, force: boolean, actor: Actor): Promise<readonly number[]> {
    const { vault, revisions, logger } = this.#parts;
    vault.check(name);
    const { latest } = (await revisions.head()).value;
    const uses = await this.#uses(name);
    const using = uses.map(({ revision }) => revision);
    if (using.includes(latest) && !force) {
      const { usedBy } = await this.#view(name, uses, latest);
      const services = usedBy.map(({ service }) => service).join(', ');
      throw new ShoalError(
        'secret-in-use',
        `Secret "${name}" is used by the newest revision, ${latest}${services === '' ? '' : ` (${services})`}`,
        {
          hint: "Apply a spec without it first. With --force, nodes that have it keep working, but others can't get this revision.",
        },
      );
    }
    await vault.remove(name);
    logger.info({ secretName: name, by: actor.name, revisions: using }, 'secret removed');
    return using;
  }

  async #view(name: string, uses: readonly SecretUse[], latest: number): Promise<SecretView> {
    const { vault } = this.#parts;
    const version = vault.newest(name) ?? '';
    const { createdAt = 0, createdBy = '' } = vault.value(name, version) ?? {};
    // Values deleted by a forced removal stay missing for their revisions, even if a new secret has the same
    // name.
    const kept = uses.filter((use) => vault.value(name, use.version) !== undefined);
    const newest = uses.find(({ revision }) => revision === latest);
    return {
      name,
      version,
      createdAt,
      createdBy,
      usedBy: newest === undefined ? [] : await this.#usersOf(name, latest),
      isPending: newest !== undefined && newest.version !== version,
      revisions: kept.map(({ revision }) => revision),
    };
  }

  async #usersOf(name: string, revision: number): Promise<SecretView['usedBy']> {
    const record = await this.#parts.revisions.record(revision);
    const blueprints = await this.#parts.blueprintsOf(revision);
    const { services } = withPlacement(parseSpec(record.spec, record.file), record.placement);
    return Object.entries(services).flatMap(([service, definition]) => {
      const blueprint = blueprints.get(definition.blueprint);
      if (blueprint === undefined) return [];
      const nodes = this.#parts.places().filter((place) => {
        if (!runsOn(definition, place)) return false;
        const params = resolveParams(blueprint, definition, place);
        return [...secretReferences(params)].some((reference) => reference.name === name);
      });
      return nodes.length === 0 ? [] : [{ service, nodes: nodes.map((place) => place.name) }];
    });
  }

  /** Sorted by revision. */
  #uses(name: string): Promise<SecretUse[]> {
    return listJson<SecretUse>(this.#parts.store, keys.secretUses(name));
  }
}
