import {
  formatImageReference,
  formatPath,
  formatProblem,
  groupBy,
  type ImageReference,
  imageArchitecture,
  inParallel,
  listed,
  type PinnedImage,
  type PinnedImages,
  type Problem,
  type ProxySettings,
  pointer,
  problemsError,
  type RevisionImages,
  type YamlDocument,
} from '@shoal/common';
import type { Disclosure } from '../../records/vault/disclosure.js';
import type { Architectures } from './image-manifest.js';
import { Registries, type RetryPolicy } from './registries.js';
import { RegistryError } from './registry-error.js';
import { type Finding, type ImageSources, type WantedImage, wantedImages } from './wanted-images.js';

export interface ImagePinsDeps {
  readonly archives: {
    find(reference: ImageReference): Promise<PinnedImage | undefined>;
    all(): Promise<readonly { readonly name: string }[]>;
  };
  /** Hosts, with their ports, as in the names of images. Default: all. */
  readonly allowedRegistries?: readonly string[] | undefined;
  readonly proxy?: ProxySettings | undefined;
  /** For a name without an earlier pin, and with one. Default: 20 s with 2 retries; 5 s without retries. */
  readonly retryPolicies?: { readonly first: RetryPolicy; readonly again: RetryPolicy };
}

export interface PinInput extends ImageSources {
  /** The pins of the revision before, by service. */
  readonly previous: RevisionImages;
  /** Only these services are pinned. Default: all. */
  readonly only?: readonly string[] | undefined;
  readonly secrets: Disclosure;
  /** Ask no registry: a name keeps its pin, or gets `unknownDigest`. */
  readonly isPreview?: boolean;
}

export interface PinnedSpec {
  /** By service. Services without a container are absent. */
  readonly images: Record<string, PinnedImages>;
  readonly warnings: string[];
}

interface Found {
  readonly pin: PinnedImage;
  readonly architectures: Architectures;
}

/** A wanted image with its full name, and the pin that its service had for that name. */
interface Task extends WantedImage {
  readonly name: string;
  readonly earlier: PinnedImage | undefined;
}

/** What the lookups for one spec share. */
interface Round {
  readonly secrets: Disclosure;
  readonly isPreview: boolean;
  readonly known: ReadonlySet<string>;
  /** By registry. After a timeout, names that have an earlier pin don't wait for it again. */
  readonly timeouts: Map<string, RegistryError>;
}

const defaultRetryPolicies = {
  first: { timeoutMs: 20_000, pausesMs: [500, 1500] },
  again: { timeoutMs: 5000, pausesMs: [] },
};
const namesAtOnce = 4;
/** In a preview, the pin of a name that only its registry could resolve. */
export const unknownDigest: string = `sha256:${'0'.repeat(64)}`;
const withoutRegistry =
  'If the controller has no access to the registry, name the image by its digest (NAME@sha256:...), or add an archive with `shoal image add`.';
const lostArchive =
  'Its archive is no longer on this controller. To keep using it, add it again: `shoal image add`.';

/** Turns the names of a spec's images into digests, so that all nodes run the same. */
export class ImagePins {
  readonly #deps: ImagePinsDeps;
  readonly #registries = new Registries();

  constructor(deps: ImagePinsDeps) {
    this.#deps = deps;
  }

  /**
   * Pins each name: to an archive, else to the digest in the name, else to what its registry answers, else to its
   * previous pin with a warning. A name keeps its pin if its login has a secret that the caller may not use.
   * @throws ShoalError `spec-image-unusable` or `registry-unavailable`, with positions in `document`; like `Disclosure.reveal`
   */
  async pin(input: PinInput, document: YamlDocument): Promise<PinnedSpec> {
    const { wanted, mistakes } = await wantedImages(input);
    if (mistakes.length > 0) throw problemsError(problemsOf(mistakes, document), 'spec-image-unusable');
    const { secrets, isPreview = false } = input;
    const asked = wanted.filter(({ service }) => input.only?.includes(service) ?? true);
    const all = asked.map((image): Task => {
      const name = formatImageReference(image.reference);
      return { ...image, name, earlier: input.previous[image.service]?.[name] };
    });
    const isKept = ({ earlier, login }: Task) =>
      earlier !== undefined && !login.secrets.every(secrets.allows);
    const tasks = all.filter((task) => !isKept(task));
    const pins = Object.values(input.previous).flatMap((images) => Object.values(images));
    const round = {
      secrets,
      isPreview,
      known: new Set(pins.map(({ digest }) => digest)),
      timeouts: new Map(),
    };
    const archived = (await this.#deps.archives.all()).map(({ name }) => name);
    const { images, warnings, errors } = decide(tasks, await this.#findAll(tasks, round), archived);
    for (const { service, name, earlier } of all.filter(isKept))
      images[service] = { [name]: earlier as PinnedImage, ...images[service] };
    if (errors.length === 0) return { images, warnings: problemsOf(warnings, document).map(formatProblem) };
    const isOutage = errors.every((error) => error.isOutage);
    throw problemsError(
      problemsOf(errors, document),
      isOutage ? 'registry-unavailable' : 'spec-image-unusable',
    );
  }

  /** Looks up each name once for each login. */
  async #findAll(tasks: readonly Task[], round: Round): Promise<Map<Task, Found | RegistryError>> {
    const groups = groupBy(tasks, ({ name, login }) => JSON.stringify([name, login.key]));
    const results = new Map<Task, Found | RegistryError>();
    await inParallel(groups.values(), namesAtOnce, async (group) => {
      const neediest = group.find(({ earlier }) => earlier === undefined) ?? (group[0] as Task);
      const result = await this.#find(neediest, round);
      for (const task of group) results.set(task, result);
    });
    return results;
  }

  async #find({ reference, login, earlier }: Task, round: Round): Promise<Found | RegistryError> {
    const { archives, allowedRegistries, retryPolicies = defaultRetryPolicies } = this.#deps;
    const archived = await archives.find(reference);
    if (archived !== undefined) return foundIn(archived);
    // Before the digest, because nodes would connect too.
    const forbidden = forbiddenRegistry(reference, allowedRegistries);
    if (forbidden !== undefined) return forbidden;
    if (reference.digest !== undefined) return foundIn({ digest: reference.digest });
    if (round.isPreview) return foundIn(earlier ?? { digest: unknownDigest });
    const timeout = round.timeouts.get(reference.registry);
    if (timeout !== undefined && earlier !== undefined) return timeout;
    const values = new Map<string, string>();
    for (const name of login.secrets)
      values.set(
        name,
        await round.secrets.reveal({ name, purpose: 'registry-login', to: reference.registry }),
      );
    const access = await login.access(values);
    if (typeof access === 'string')
      return new RegistryError('refused', `The login is invalid: ${access.replace(/\.?$/, '.')}`);
    const options = {
      access,
      proxy: this.#deps.proxy,
      known: round.known,
      ...(earlier ? retryPolicies.again : retryPolicies.first),
    };
    try {
      const { digest, architectures } = await this.#registries.resolve(reference, options);
      return { pin: { digest }, architectures };
    } catch (thrown) {
      if (!(thrown instanceof RegistryError)) throw thrown;
      if (thrown.failure === 'silent') round.timeouts.set(reference.registry, thrown);
      return thrown;
    }
  }
}

function forbiddenRegistry(
  { registry }: ImageReference,
  allowed: readonly string[] | undefined,
): RegistryError | undefined {
  if (allowed === undefined || allowed.some((one) => one.toLowerCase() === registry.toLowerCase()))
    return undefined;
  const others = allowed.length === 0 ? 'an archive (shoal image add)' : listed(allowed, 5);
  return new RegistryError(
    'forbidden',
    `The registry ${registry} isn't allowed. Use ${others}, or ask an administrator to add it to images.allowedRegistries in controller.yaml.`,
  );
}

function foundIn(pin: PinnedImage): Found {
  const architectures = pin.archives?.map(({ architecture }) => imageArchitecture(architecture));
  return { pin, architectures: architectures ?? 'any' };
}

interface Decision {
  readonly images: Record<string, PinnedImages>;
  readonly warnings: Finding[];
  readonly errors: (Finding & { readonly isOutage?: boolean })[];
}

/** `archived`: the names of the archives. */
function decide(
  tasks: readonly Task[],
  results: ReadonlyMap<Task, Found | RegistryError>,
  archived: readonly string[],
): Decision {
  const { images, warnings, errors }: Decision = { images: {}, warnings: [], errors: [] };
  // A tag can move between the lookups for two logins. One answer counts for all.
  const answers = new Map<string, Found>();
  for (const [{ name }, result] of results) if (!(result instanceof RegistryError)) answers.set(name, result);
  for (const task of tasks) {
    const { service, name, earlier } = task;
    const result = results.get(task);
    let found = answers.get(name);
    const lost =
      earlier?.archives !== undefined && found?.pin.archives === undefined ? `${lostArchive} ` : '';
    if (result instanceof RegistryError) {
      const { failure } = result;
      const path = failure === 'refused' ? task.accessPath : task.path;
      const message = `${name}: ${lost}${result.message}`;
      if (earlier === undefined || failure === 'unusable') {
        const isOutage = failure === 'silent' || failure === 'unavailable';
        const advice = similarArchives(name, archived) ?? (isOutage ? withoutRegistry : undefined);
        errors.push({ path, message: advice === undefined ? message : `${message} ${advice}`, isOutage });
        continue;
      }
      // Nodes whose login fails couldn't pull a newer image.
      found = foundIn(earlier);
      const kept = `The service keeps ${earlier.digest.slice(0, 19)}. Nodes that don't have it yet may fail to pull it.`;
      warnings.push({ path, message: `${message} ${kept}` });
      images[service] = { ...images[service], [name]: earlier };
    } else if (lost !== '') {
      // Anyone may own that name at a public registry.
      const message = `${name}: ${lost}Otherwise the service gets the image of that name from ${task.reference.registry}.`;
      warnings.push({ path: task.path, message });
    }
    if (found === undefined) continue;
    images[service] = { [name]: found.pin, ...images[service] };
    errors.push(...wrongArchitectures(task, found));
  }
  return { images, warnings, errors };
}

/** Points to archives that differ only in their tag or prefix, such as the `localhost/` that podman adds. */
function similarArchives(name: string, archived: readonly string[]): string | undefined {
  const stem = (full: string) => full.split('/').at(-1)?.split(/[:@]/)[0];
  const similar = [...new Set(archived.filter((one) => stem(one) === stem(name)).reverse())];
  if (similar.length === 0) return undefined;
  return `No archive has this name either, but there is ${listed(similar, 3)}. Use that name, or run: shoal image add FILE --name ${name}`;
}

function wrongArchitectures({ name, nodes, path }: Task, { pin, architectures }: Found): Finding[] {
  if (architectures === 'any') return [];
  const offered = architectures.length === 0 ? 'none for Linux' : listed(architectures, 10);
  const needs = nodes.flatMap(({ name: node, architecture }) =>
    architecture ? [{ node, needed: imageArchitecture(architecture) }] : [],
  );
  const lacking = new Set(needs.map(({ needed }) => needed).filter((one) => !architectures.includes(one)));
  return [...lacking].map((architecture) => {
    const names = needs.filter(({ needed }) => needed === architecture).map(({ node }) => node);
    const fix = pin.archives ? 'Add an archive for it with `shoal image add`' : 'Use an image that has it';
    const message = `${name} has no variant for ${architecture} (${listed(names, 3)}); it has ${offered}. ${fix}, or run the service on other nodes.`;
    return { path, message };
  });
}

/** Equal findings are reported once. */
function problemsOf(findings: readonly Finding[], document: YamlDocument): Problem[] {
  const paths = new Map(findings.map(({ path, message }) => [`${formatPath(path)}: ${message}`, path]));
  return [...paths].map(([message, path]) => ({
    message,
    path: pointer(path),
    position: document.positionOf(path),
  }));
}
