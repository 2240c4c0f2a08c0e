import { basename } from 'node:path';
import {
  type AddedBlueprint,
  type BlueprintDetail,
  type BlueprintFiles,
  type BlueprintList,
  type BlueprintSet,
  type BlueprintSource,
  type BlueprintView,
  blueprintHash,
  createBlueprintSet,
  isShadowable,
  kindOf,
  type LoadedBlueprint,
  meantOrKnown,
  type Problem,
  parseBlueprint,
  problemsError,
  releasedFile,
  rememberBlueprints,
  type ScannedBlueprints,
  type SerialQueue,
  ShoalError,
  scanBlueprints,
  withKind,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { StagedChange } from '../../base/store/staged.js';
import type { Store } from '../../base/store/store.js';
import { earlierVersions, releasedHashes } from './earlier-versions.js';

/**
 * A stored upload, key `uploaded-blueprints/<name>@<version>`. The content is stored with that of revisions.
 */
interface UploadRecord {
  readonly hash: string;
  readonly at: number;
  readonly by: string;
}

export interface LibraryDeps {
  readonly store: Store;
  /** Directory of the built-in blueprints. */
  readonly builtin: string;
  /** Directories of the operator's blueprints. */
  readonly directories: readonly string[];
  /** The blueprint hash of each service in the newest revision. */
  readonly used: () => Promise<Readonly<Record<string, string>>>;
  /** Refuses if a blueprint with this name is used outside the actor's scope. */
  readonly checkScope: (name: string, actor: Actor) => Promise<void>;
  /** Shared with commits, so that a blueprint isn't removed while a commit starts to use it. */
  readonly queue: SerialQueue;
  readonly now: () => number;
}

interface Shelved {
  readonly loaded: LoadedBlueprint;
  readonly hash: string;
  readonly source: BlueprintSource;
  readonly upload?: UploadRecord;
  readonly note: string;
}

/** All usable blueprints, and problems with the others. */
interface Shelf {
  /** By `name@version`. */
  readonly entries: ReadonlyMap<string, Shelved>;
  readonly set: BlueprintSet;
  readonly problems: readonly Problem[];
}

/** Shared by all terms of a leader. */
const parse = rememberBlueprints();
/** The built-in blueprints, by directory. */
const preloaded = new Map<string, ScannedBlueprints>();

/** Reads, compiles and hashes blueprints now, so that requests wait less for a new leader. Never rejects. */
export async function preloadBlueprints(builtin: string, directories: readonly string[]): Promise<void> {
  try {
    preloaded.set(builtin, await scanBlueprints([builtin], parse));
    const { blueprints } = await scanBlueprints(directories, parse, preloaded.get(builtin));
    for (const blueprint of blueprints) blueprintHash(blueprint);
  } catch {
    // The leader reports it.
  }
}

/**
 * The blueprints that specs can use: built-in ones, those in configured directories, and uploaded ones. Shoal
 * ships only the newest version of each built-in one. The earlier ones that this cluster has used are in the store.
 *
 * A version always has the same content. If an update of Shoal brings a version that an operator had uploaded
 * before, the uploaded one is used, because revisions may depend on it.
 */
export class BlueprintLibrary {
  readonly #deps: LibraryDeps;
  /** They only change with the program or by a recovery, and reading them takes over 100 ms. */
  #builtin: ScannedBlueprints | undefined;
  /** The blueprints as they were last read, for callers that must not wait for the disk. */
  lastRead: BlueprintSet | undefined;

  constructor(deps: LibraryDeps) {
    this.#deps = deps;
  }

  /**
   * All blueprints, for plan and apply.
   * @throws ShoalError `invalid_input` with the problems of those on disk
   */
  async current(): Promise<BlueprintSet> {
    const { set, problems } = await this.#shelf();
    if (problems.length === 0) return set;
    const { message, problems: sorted } = problemsError(problems);
    throw new ShoalError('blueprints-invalid', message, { problems: sorted });
  }

  async list(): Promise<BlueprintList> {
    const shelf = await this.#shelf();
    const used = await this.#deps.used();
    const shelved = shelf.set.list().flatMap((loaded) => shelf.entries.get(keyOf(loaded)) ?? []);
    return { blueprints: shelved.map((one) => viewOf(one, shelf.set, used)), problems: shelf.problems };
  }

  /** @throws ShoalError `not_found` with the most similar name */
  async get(name: string): Promise<BlueprintDetail> {
    const shelf = await this.#shelf();
    const shelved = find(shelf, name);
    const { directory: _, ...blueprint } = shelved.loaded;
    return { ...viewOf(shelved, shelf.set, await this.#deps.used()), blueprint };
  }

  /**
   * @throws ShoalError `invalid_input` with all problems, `already_exists` if the version exists with other
   * content, `permission_denied`
   */
  async add(files: BlueprintFiles, actor: Actor): Promise<AddedBlueprint> {
    const loaded = { ...(await parseBlueprint(files)), directory: '' };
    return this.#deps.queue.run(async () => {
      const { store, used } = this.#deps;
      const { added, writes } = await this.stage([loaded], actor);
      const isNew = added.length > 0;
      if (isNew)
        await store.transact({ writes: [putJson(keys.blueprint(blueprintHash(loaded)), loaded), ...writes] });
      const shelf = await this.#shelf();
      return { blueprint: viewOf(find(shelf, keyOf(loaded)), shelf.set, await used()), added: isNew };
    });
  }

  /**
   * Prepares the uploads of those blueprints that are new. The caller stores their content, in the same transaction.
   * `added`: `name@version` of each.
   *
   * @throws ShoalError like `add`
   */
  async stage(
    blueprints: readonly LoadedBlueprint[],
    actor: Actor,
  ): Promise<StagedChange & { readonly added: string[] }> {
    const entries = new Map(blueprints.length === 0 ? [] : (await this.#shelf()).entries);
    const uploads = new Map<string, UploadRecord>();
    for (const loaded of blueprints) {
      const [key, hash] = [keyOf(loaded), blueprintHash(loaded)];
      const present = entries.get(key);
      if (present?.hash === hash) continue;
      await this.#checkRight(loaded.name, actor);
      if (present !== undefined && !isShadowable(present.loaded)) throw versionTaken(key, present);
      entries.set(key, { loaded, hash, source: 'uploaded', note: '' });
      uploads.set(key, { hash, at: this.#deps.now(), by: actor.name });
    }
    const writes = [...uploads].map(([key, upload]) => putJson(keys.uploadedBlueprint(key), upload));
    return { added: [...uploads.keys()], compare: [], writes, committed() {} };
  }

  /** Call this after a recovery, which can add earlier versions to the store. */
  async reload(): Promise<void> {
    this.#builtin = undefined;
    await this.#shelf();
  }

  isBuiltin({ directory }: LoadedBlueprint): boolean {
    return directory.startsWith(`${this.#deps.builtin}/`);
  }

  /** The hashes of all built-in blueprints that a release has shipped. */
  releasedHashes(): Promise<ReadonlySet<string>> {
    return releasedHashes(this.#deps.builtin);
  }

  async builtinNames(): Promise<ReadonlySet<string>> {
    return new Set((await this.#builtins()).blueprints.map(({ name }) => name));
  }

  async #checkRight(name: string, actor: Actor): Promise<void> {
    if (actor.role === 'admin') return;
    // An update of Shoal can bring a name that was granted before.
    const isBuiltin = (await this.builtinNames()).has(name);
    if (!isBuiltin && actor.blueprints?.includes(name)) return this.#deps.checkScope(name, actor);
    throw new ShoalError(
      'blueprint-not-granted',
      `${actor.name} isn't allowed to add the blueprint ${name}`,
      {
        hint: isBuiltin
          ? 'Only admins can add versions of a built-in blueprint. Give yours another name.'
          : `Blueprints run as root. An admin can add it, or create the token or Git source with --blueprint ${name}.`,
      },
    );
  }

  async #builtins(): Promise<ScannedBlueprints> {
    if (this.#builtin !== undefined) return this.#builtin;
    const { store, builtin } = this.#deps;
    const { blueprints, problems } = preloaded.get(builtin) ?? (await scanBlueprints([builtin], parse));
    const earlier = await earlierVersions(store, builtin, blueprints);
    this.#builtin ??= { blueprints: [...earlier, ...blueprints], problems };
    return this.#builtin;
  }

  /**
   * @throws ShoalError `not_found`, or `failed_precondition` if it is on disk or the newest revision uses it
   */
  async remove(nameAtVersion: string): Promise<BlueprintView> {
    return this.#deps.queue.run(async () => {
      const shelf = await this.#shelf();
      const shelved = find(shelf, nameAtVersion);
      const key = keyOf(shelved.loaded);
      if (key !== nameAtVersion)
        throw new ShoalError('blueprint-version-missing', `The version to remove is missing: ${key}`, {
          hint: `Run: shoal blueprint rm ${key}`,
        });
      if (shelved.upload === undefined) {
        const where = shelved.source === 'built-in' ? 'is built in' : `is in ${shelved.loaded.directory}`;
        throw new ShoalError('blueprint-not-uploaded', `${key} can't be removed, because it ${where}`);
      }
      const used = await this.#deps.used();
      const view = viewOf(shelved, shelf.set, used);
      if (view.usedBy.length > 0) {
        const services = view.usedBy.join(', ');
        throw new ShoalError('blueprint-in-use', `${key} is used by the newest revision: ${services}`, {
          hint: ({ Apply }) => `${Apply} a spec that uses another version first.`,
        });
      }
      // The content is kept, because earlier revisions may be restored.
      await this.#deps.store.transact({ writes: [{ type: 'delete', key: keys.uploadedBlueprint(key) }] });
      await this.#shelf();
      return view;
    });
  }

  async #shelf(): Promise<Shelf> {
    const { directories } = this.#deps;
    const { blueprints, problems } = await scanBlueprints(directories, parse, await this.#builtins());
    const entries = new Map<string, Shelved>();
    const uploads = await this.#uploads();
    for (const loaded of blueprints) {
      if (isShadowable(loaded) && uploads.some((upload) => upload.loaded.name === loaded.name)) continue;
      const source = this.isBuiltin(loaded) ? 'built-in' : 'directory';
      entries.set(keyOf(loaded), { loaded, hash: blueprintHash(loaded), source, note: '' });
    }
    for (const shelved of uploads) {
      const key = keyOf(shelved.loaded);
      const hidden = entries.get(key);
      const note =
        hidden === undefined || hidden.hash === shelved.hash
          ? ''
          : `used instead of the ${hidden.source} ${key}, which has different content`;
      entries.set(key, { ...shelved, note });
    }
    const set = createBlueprintSet([...entries.values()].map(({ loaded }) => loaded));
    this.lastRead = set;
    return { entries, set, problems };
  }

  async #uploads(): Promise<Shelved[]> {
    const { store } = this.#deps;
    const uploads = await listJson<UploadRecord>(store, keys.uploadedBlueprints);
    return Promise.all(
      uploads.map(async (upload): Promise<Shelved> => {
        const stored = await getJson<LoadedBlueprint>(store, keys.blueprint(upload.hash));
        if (stored === undefined)
          throw new ShoalError('internal', `The uploaded blueprint ${upload.hash} is not in the store`);
        const loaded = withKind(stored.value);
        const hash = loaded === stored.value ? upload.hash : blueprintHash(loaded);
        return { loaded, hash, source: 'uploaded', upload, note: '' };
      }),
    );
  }
}

function keyOf({ name, version }: LoadedBlueprint): string {
  return `${name}@${version}`;
}

function find({ set, entries }: Shelf, name: string): Shelved {
  const loaded = set.get(name);
  const shelved = loaded === undefined ? undefined : entries.get(keyOf(loaded));
  if (shelved !== undefined) return shelved;
  const [wanted = ''] = name.split('@');
  const versions = set.list().filter((blueprint) => blueprint.name === wanted);
  const hint =
    versions.length > 0
      ? `; available: ${versions.map(keyOf).join(', ')}`
      : meantOrKnown(wanted, [...new Set(set.list().map((blueprint) => blueprint.name))]);
  throw new ShoalError('blueprint-unknown', `There is no blueprint ${name}${hint}`);
}

function viewOf(
  { loaded, hash, source, upload, note }: Shelved,
  set: BlueprintSet,
  used: Readonly<Record<string, string>>,
): BlueprintView {
  const { name, version, description, directory } = loaded;
  return {
    kind: kindOf(loaded),
    ...{ name, version, description, source, hash, note },
    place: source === 'uploaded' || basename(directory) === releasedFile ? '' : directory,
    newest: set.get(name) === loaded,
    usedBy: Object.keys(used).filter((service) => used[service] === hash),
    uploaded: upload === undefined ? null : { at: upload.at, by: upload.by },
  };
}

function versionTaken(key: string, { source, loaded }: Shelved): ShoalError {
  const where = source === 'directory' ? `in ${loaded.directory}` : source;
  return new ShoalError(
    'blueprint-version-taken',
    `${key} already exists (${where}) with different content`,
    {
      hint: "A version can't be changed. Give the blueprint a new version.",
    },
  );
}
