import type {
  BlueprintSet,
  DormantServices,
  LoadedBlueprint,
  NamedNode,
  Placement,
  RevisionImages,
  SignedDocument,
  Spec,
} from '@shoal/common';
import {
  blueprintHash,
  getOrAdd,
  internServices,
  manifestHead,
  manifestPayload,
  parseSpecAsync,
  ShoalError,
  sharedHead,
  signDocument,
  signPayload,
  withImplied,
  withImpliedNeeds,
  withPlacement,
} from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { CompileCache, type CompiledManifest, SpecCompiler } from './compiler.js';
import type { ServiceRevisions } from './mixed-manifests.js';
import { mixManifests } from './mixed-manifests.js';
import type { RevisionRecord, Revisions } from './revisions.js';

/** A node's name and site. */
export interface NodePlace extends NamedNode {
  readonly site: string;
  /** See `NodeRecord`, also for the next two. */
  readonly labels?: readonly string[] | undefined;
  readonly isEphemeral?: true;
  readonly inherits?: readonly string[];
}

/** Versions of secrets, by name. */
export type SecretVersions = Readonly<Record<string, string>>;

/** A revision's spec and blueprints as committed. */
export interface RevisionContent {
  /** With the chosen nodes of `placement`, and what logins and addresses imply. */
  readonly spec: Spec;
  /** The spec as it was written, if that differs. */
  readonly written?: Spec;
  readonly placement?: Placement;
  readonly images?: RevisionImages;
  readonly dormant?: DormantServices;
  readonly blueprints: BlueprintSet;
  readonly secrets: SecretVersions;
}

/** Adds what the controller has decided to the content of a spec as it was written. */
export function withDecisions(
  content: RevisionContent,
  { placement, images, dormant }: Pick<RevisionContent, 'placement' | 'images' | 'dormant'>,
): RevisionContent {
  const { spec: written, blueprints } = content;
  const complete = withImplied(withPlacement(written, placement), blueprints);
  const spec = withImpliedNeeds(complete, blueprints);
  return {
    ...content,
    ...(spec !== written && { spec, written }),
    ...(placement && { placement }),
    ...(images && { images }),
    ...(dormant && { dormant }),
  };
}

/** The content with all nodes that its services may run on, now or after a move. */
export function asWritten({ spec, written = spec, blueprints, secrets }: RevisionContent): RevisionContent {
  return { spec: written, blueprints, secrets };
}

/** How many revisions stay prepared besides those that are needed. */
const spareRevisions = 16;
/** How many blueprints are cached. */
const keptBlueprints = 200;

function setOf(byName: ReadonlyMap<string, LoadedBlueprint>): BlueprintSet {
  return { get: (name) => byName.get(name), list: () => [...byName.values()] };
}

/**
 * The current blueprints of a spec: their hashes by the names in the spec, and the writes that store them.
 */
export function snapshotBlueprints(
  spec: Spec,
  blueprints: BlueprintSet,
): { hashes: Record<string, string>; writes: Write[] } {
  const hashes: Record<string, string> = {};
  const writes = new Map<string, Write>();
  for (const { blueprint: name } of Object.values(spec.services)) {
    const loaded = blueprints.get(name);
    if (loaded === undefined) throw new ShoalError('spec-blueprint-missing', `Unknown blueprint "${name}"`);
    const hash = blueprintHash(loaded);
    hashes[name] = hash;
    getOrAdd(writes, hash, () => putJson(keys.blueprint(hash), { ...loaded, directory: '' }));
  }
  return { hashes, writes: [...writes.values()] };
}

/** Compiles manifests from committed data only, because blueprints on disk may have changed since. */
export class Manifests {
  readonly #store: Store;
  readonly #revisions: Revisions;
  readonly #clusterId: string;
  readonly #privateKeyPem: string;
  /** The most recently prepared is the last. */
  readonly #contents = new Map<number, RevisionContent>();
  /** By revision. */
  readonly #compilers = new Map<number, SpecCompiler>();
  /** Cached by hash; never outdated. */
  readonly #blueprints = new Map<string, LoadedBlueprint>();
  #parsed: { readonly text: string; readonly spec: Spec } | undefined;
  /** Of contents that weren't committed when they were compiled. A revision's compiler takes its cache over. */
  readonly #previews = new WeakMap<RevisionContent, CompileCache>();
  #committed:
    | { readonly record: Pick<RevisionRecord, 'number' | 'createdAt'>; readonly cache: CompileCache }
    | undefined;

  constructor(store: Store, revisions: Revisions, cluster: { id: string; privateKeyPem: string }) {
    this.#store = store;
    this.#revisions = revisions;
    this.#clusterId = cluster.id;
    this.#privateKeyPem = cluster.privateKeyPem;
  }

  /** Call this before a commit with its text and what that was parsed to, so that `prepare` needn't parse it. */
  parsed(text: string, spec: Spec): void {
    this.#parsed = { text, spec };
  }

  /** Call this before a commit, so that the revision needn't compile again what `compiler(content)` has. */
  compiled(record: Pick<RevisionRecord, 'number' | 'createdAt'>, content: RevisionContent): void {
    const cache = this.#previews.get(content);
    this.#committed = cache && { record, cache };
  }

  /** Reads a revision's content, which `at` needs. It stays prepared until `evict` drops it. */
  async prepare(revision: number): Promise<void> {
    if (revision === 0 || this.#touch(revision)) return;
    const record = await this.#revisions.record(revision);
    const byName = new Map<string, LoadedBlueprint>();
    for (const [name, hash] of Object.entries(record.blueprints)) {
      const blueprint = await this.#blueprint(hash);
      if (blueprint === undefined)
        throw new ShoalError('internal', `Blueprint ${name} of revision ${revision} is not in the store`);
      byName.set(name, blueprint);
    }
    const known = this.#parsed?.text === record.spec ? this.#parsed.spec : undefined;
    const spec = known ?? internServices(await parseSpecAsync(record.spec, record.file));
    const { secrets = {} } = record;
    const content = withDecisions({ spec, blueprints: setOf(byName), secrets }, record);
    this.#contents.set(revision, content);
    const committed = this.#committed;
    if (committed?.record.number === revision && committed.record.createdAt === record.createdAt)
      this.#previews.set(content, committed.cache);
  }

  /** Marks a revision as just prepared; false if it isn't prepared. */
  #touch(revision: number): boolean {
    const content = this.#contents.get(revision);
    if (content === undefined) return false;
    this.#contents.delete(revision);
    this.#contents.set(revision, content);
    return true;
  }

  /** Drops revisions from memory, except the `needed` ones and a few that were prepared or needed last. */
  evict(needed: ReadonlySet<number>): void {
    for (const revision of needed) this.#touch(revision);
    const spare = [...this.#contents.keys()].filter((revision) => !needed.has(revision));
    for (const revision of spare.slice(0, -spareRevisions)) this.forget(revision);
  }

  /** Drops a revision from memory. */
  forget(revision: number): void {
    this.#contents.delete(revision);
    this.#compilers.delete(revision);
  }

  async #blueprint(hash: string): Promise<LoadedBlueprint | undefined> {
    const known = this.#blueprints.get(hash);
    if (known !== undefined) return known;
    const stored = await getJson<LoadedBlueprint>(this.#store, keys.blueprint(hash));
    if (stored === undefined) return undefined;
    if (this.#blueprints.size >= keptBlueprints) this.#blueprints.clear();
    this.#blueprints.set(hash, stored.value);
    return stored.value;
  }

  /**
   * A revision's spec and blueprints as committed.
   * @throws ShoalError `not_found`
   */
  async content(revision: number): Promise<RevisionContent> {
    await this.prepare(revision);
    const content = this.#contents.get(revision);
    if (content === undefined) throw new ShoalError('revision-unknown', `There is no revision ${revision}`);
    return content;
  }

  /**
   * The node's manifest at a prepared revision; undefined for revision 0, or the error if it can't be
   * compiled for this node.
   */
  at(node: NodePlace, revision: number): CompiledManifest | ShoalError | undefined {
    if (revision === 0) return undefined;
    return this.#compiler(revision).compile(node);
  }

  /** Like `at`, with some services from other revisions. */
  mixed(
    node: NodePlace,
    revision: number,
    byService: ServiceRevisions | undefined,
  ): CompiledManifest | ShoalError | undefined {
    if (byService === undefined) return this.at(node, revision);
    return mixManifests((one) => this.at(node, one), revision, byService);
  }

  #compiler(revision: number): SpecCompiler {
    const known = this.#compilers.get(revision);
    if (known !== undefined) return known;
    const content = this.#contents.get(revision);
    if (content === undefined) throw new ShoalError('internal', `Revision ${revision} was not prepared`);
    const compiler = new SpecCompiler(content, this.#clusterId, revision, this.#previews.get(content));
    this.#previews.delete(content);
    if (this.#committed?.record.number === revision) this.#committed = undefined;
    this.#compilers.set(revision, compiler);
    return compiler;
  }

  /**
   * The manifest that a node reports to run, if the revision is prepared and the hash matches; else
   * undefined.
   */
  held(node: NodePlace, revision: number, hash: string): CompiledManifest | undefined {
    if (hash === '' || !this.#contents.has(revision)) return undefined;
    const compiled = this.at(node, revision);
    return compiled === undefined || ShoalError.is(compiled) || compiled.hash !== hash ? undefined : compiled;
  }

  /** Compiles a spec that may not be committed. Its manifests have revision 0. */
  compiler(content: RevisionContent): SpecCompiler {
    return new SpecCompiler(
      content,
      this.#clusterId,
      0,
      getOrAdd(this.#previews, content, () => new CompileCache()),
    );
  }

  /** The spec of a prepared revision. */
  spec(revision: number): Spec | undefined {
    return this.#contents.get(revision)?.spec;
  }

  /** The content of a prepared revision. */
  prepared(revision: number): RevisionContent | undefined {
    return this.#contents.get(revision);
  }

  /** Those of a prepared revision. */
  dormant(revision: number): DormantServices | undefined {
    return this.#contents.get(revision)?.dormant;
  }

  /** The complete signed manifest. */
  sign({ manifest, content }: CompiledManifest): SignedDocument {
    return signPayload(manifestPayload(manifest, content), this.#privateKeyPem);
  }

  /**
   * The signed head of a manifest, for nodes that get the content another way or already have it. `others`: more
   * nodes that it is valid for. Default: none.
   */
  signHead({ manifest, hash }: CompiledManifest, others: readonly string[] = []): SignedDocument {
    const head =
      others.length === 0
        ? manifestHead(manifest, hash)
        : sharedHead(manifest, hash, [manifest.node, ...others]);
    return signDocument(head, this.#privateKeyPem);
  }
}
