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
  givesWay,
  type LoadedBlueprint,
  meantOrKnown,
  type Problem,
  parseBlueprint,
  problemsError,
  rememberBlueprints,
  type ScannedBlueprints,
  type SerialQueue,
  ShoalError,
  scanBlueprints,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

/**
 * A stored upload, key `uploaded-blueprints/<name>@<version>`. The content is stored with that of revisions.
 */
interface UploadRecord {
  readonly hash: string;
  readonly at: number;
  readonly by: string;
}

export interface LibraryComponents {
  readonly store: Store;
  /** Directory of the built-in blueprints. */
  readonly builtin: string;
  /** Directories of the operator's blueprints. */
  readonly directories: readonly string[];
  /** The blueprint hash of each service in the newest revision. */
  readonly used: () => Promise<Readonly<Record<string, string>>>;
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

/** Compiles the blueprints in these directories now, so that a new leader is ready sooner. Never rejects. */
export async function preloadBlueprints(directories: readonly string[]): Promise<void> {
  await scanBlueprints(directories, parse).catch(() => undefined);
}

/**
 * The blueprints that specs can use: built-in ones, those in configured directories, and uploaded ones.
 *
 * A version always has the same content. If an update of Shoal brings a version that an operator had uploaded
 * before, the uploaded one is used, because revisions may depend on it.
 */
export class BlueprintLibrary {
  readonly #parts: LibraryComponents;
  /** They only change with the program, and reading them takes over 100 ms. */
  #builtin: ScannedBlueprints | undefined;

  constructor(parts: LibraryComponents) {
    this.#parts = parts;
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
    const used = await this.#parts.used();
    const shelved = shelf.set.list().flatMap((loaded) => shelf.entries.get(keyOf(loaded)) ?? []);
    return { blueprints: shelved.map((one) => viewOf(one, shelf.set, used)), problems: shelf.problems };
  }

  /** @throws ShoalError `not_found` with the most similar name */
  async get(name: string): Promise<BlueprintDetail> {
    const shelf = await this.#shelf();
    const shelved = find(shelf, name);
    const { directory: _, ...blueprint } = shelved.loaded;
    return { ...viewOf(shelved, shelf.set, await this.#parts.used()), blueprint };
  }

  /**
   * @throws ShoalError `invalid_input` with all problems, `already_exists` if the version exists with other
   * content
   */
  async add(files: BlueprintFiles, actor: Pick<Actor, 'name'>): Promise<AddedBlueprint> {
    const loaded = { ...(await parseBlueprint(files)), directory: '' };
    return this.#parts.queue.run(async () => {
      const { store, now, used } = this.#parts;
      const hash = blueprintHash(loaded);
      const key = keyOf(loaded);
      const before = await this.#shelf();
      const same = before.entries.get(key);
      const present = same && givesWay(same.loaded) && same.hash !== hash ? undefined : same;
      if (present !== undefined && present.hash !== hash) throw versionTaken(key, present);
      const isNew = present === undefined;
      const upload = { hash, at: now(), by: actor.name };
      if (isNew) {
        await store.transact({
          writes: [putJson(keys.blueprint(hash), loaded), putJson(keys.uploadedBlueprint(key), upload)],
        });
      }
      const shelf = isNew ? await this.#shelf() : before;
      return { blueprint: viewOf(find(shelf, key), shelf.set, await used()), added: isNew };
    });
  }

  /**
   * @throws ShoalError `not_found`, or `failed_precondition` if it is on disk or the newest revision uses it
   */
  async remove(nameAtVersion: string): Promise<BlueprintView> {
    return this.#parts.queue.run(async () => {
      const shelf = await this.#shelf();
      const shelved = find(shelf, nameAtVersion);
      const key = keyOf(shelved.loaded);
      if (key !== nameAtVersion)
        throw new ShoalError('blueprint-version-missing', `The version to remove is missing: ${key}`, {
          hint: `Run: shoal blueprint rm ${key}`,
        });
      if (shelved.upload === undefined) {
        const where =
          shelved.source === 'built-in' ? 'comes with Shoal' : `is in ${shelved.loaded.directory}`;
        throw new ShoalError('blueprint-not-uploaded', `${key} can't be removed, because it ${where}`);
      }
      const used = await this.#parts.used();
      const view = viewOf(shelved, shelf.set, used);
      if (view.usedBy.length > 0) {
        const services = view.usedBy.join(', ');
        throw new ShoalError('blueprint-in-use', `${key} is used by the newest revision: ${services}`, {
          hint: 'Apply a spec that uses another version first.',
        });
      }
      // The content is kept, because earlier revisions may be restored.
      await this.#parts.store.transact({ writes: [{ type: 'delete', key: keys.uploadedBlueprint(key) }] });
      return view;
    });
  }

  async #shelf(): Promise<Shelf> {
    const { builtin, directories } = this.#parts;
    this.#builtin ??= await scanBlueprints([builtin], parse);
    const { blueprints, problems } = await scanBlueprints(directories, parse, this.#builtin);
    const entries = new Map<string, Shelved>();
    const uploads = await this.#uploads();
    for (const loaded of blueprints) {
      if (givesWay(loaded) && uploads.some((upload) => upload.loaded.name === loaded.name)) continue;
      const source = loaded.directory.startsWith(`${builtin}/`) ? 'built-in' : 'directory';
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
    return { entries, set, problems };
  }

  async #uploads(): Promise<Shelved[]> {
    const { store } = this.#parts;
    const uploads = await listJson<UploadRecord>(store, keys.uploadedBlueprints);
    return Promise.all(
      uploads.map(async (upload): Promise<Shelved> => {
        const stored = await getJson<LoadedBlueprint>(store, keys.blueprint(upload.hash));
        if (stored === undefined)
          throw new ShoalError('internal', `The uploaded blueprint ${upload.hash} is not in the store`);
        return { loaded: stored.value, hash: upload.hash, source: 'uploaded', upload, note: '' };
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
    ...{ name, version, description, source, hash, note },
    place: source === 'uploaded' ? '' : directory,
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
