import { validate } from '../../base/config/validate.js';
import { documentOfValue } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import { type Problem, ShoalError } from '../../base/errors/shoal-error.js';
import { specValidator } from '../spec/parse-spec.js';
import type { Spec } from '../spec/spec.js';
import { type FolderBlueprint, readFolderBlueprint } from './folder-blueprints.js';
import { findLayout } from './folder-layout.js';
import { type Locator, locatorOf } from './locator.js';
import { joinParts, withOverlay } from './merge-parts.js';
import { PartLoader } from './part-loader.js';
import { renderedText } from './rendered-text.js';
import { membersOf, plainValue, problemAt, type SourcedValue, sourceOf } from './sourced-value.js';
import { FolderReader, type SpecFiles } from './spec-files.js';

/** A folder as one spec, with what it brings along. */
export interface RenderedSpec extends Locator {
  /** YAML without comments, anchors and `x-` keys. Equal values in equal order give the same text. */
  readonly spec: string;
  /** The name to send it under. */
  readonly file: string;
  /** The folder's blueprints that this spec uses. */
  readonly blueprints: readonly Omit<FolderBlueprint, 'version'>[];
  /** SOPS files, still encrypted: the shared ones, then the environment's. */
  readonly secretFiles: readonly { readonly file: string; readonly text: string }[];
}

const renderedFile = 'rendered.yaml';
/** What a revision can store, in bytes. */
const longestSpec = 900_000;

/**
 * Renders a spec's folder for an environment, and checks it as far as possible without a cluster. A folder with
 * environments needs one.
 *
 * @throws ShoalError `invalid_input` with the real file and line; errors of `files`
 */
export async function renderSpecFolder(files: SpecFiles, environment?: string): Promise<RenderedSpec> {
  const reader = new FolderReader(files);
  const layout = await findLayout(reader, environment);
  const loader = new PartLoader(reader);
  const [main, ...others] = await inOrder(layout.parts, (path) => loader.load(path));
  const base = joinParts(main as SourcedValue, others);
  const overlay = layout.overlay === undefined ? undefined : await loader.load(layout.overlay);
  const root = overlay === undefined ? base : withOverlay(base, overlay);
  const written = validated(root, overlay);
  const own = new Map(
    await inOrder(
      layout.blueprints,
      async (name) => [name, await readFolderBlueprint(reader, name)] as const,
    ),
  );
  const value = withVersions(written, own);
  const spec = renderedText(value);
  const bytes = Buffer.byteLength(spec);
  if (bytes > longestSpec)
    throw new ShoalError(
      'spec-too-large',
      `${reader.shown('')} renders to ${bytes} bytes; a spec can have at most ${longestSpec}`,
    );
  const used = new Set(Object.values(value.services).map(({ blueprint }) => blueprint));
  return {
    spec,
    file: renderedFile,
    blueprints: [...own]
      .filter(([name, { version }]) => used.has(`${name}@${version}`))
      .map(([, { file, files }]) => ({ file, files })),
    secretFiles: await inOrder(layout.secretFiles, async (path) => ({
      file: reader.shown(path),
      text: await reader.text(path),
    })),
    ...locatorOf(root, spec, renderedFile),
  };
}

/** Shared files often leave keys to the environments, so a missing key may be the overlay's fault. */
function validated(root: SourcedValue, overlay: SourcedValue | undefined): Spec {
  const positionOf = sourceOf.bind(undefined, root);
  try {
    return validate(
      { ...documentOfValue(plainValue(root), renderedFile), positionOf },
      specValidator,
      'spec-invalid',
    );
  } catch (thrown) {
    const { problems } = ShoalError.from(thrown);
    const isMissing = ({ code }: Problem): boolean => code === 'key-missing';
    if (overlay === undefined || !problems.some(isMissing)) throw thrown;
    const located = problems.map((problem) =>
      isMissing(problem) && membersOf(overlay).size === 0
        ? { ...problem, ...problemAt(overlay, `this file is empty: ${problem.message}`) }
        : problem,
    );
    throw problemsError(located, 'spec-invalid', {
      hint: `Set a missing key in ${overlay.document.file}, or in a shared file for all environments.`,
    });
  }
}

/**
 * Puts the cluster first and the services last, and names the versions of the folder's blueprints. Otherwise a folder that returns to an
 * older version would keep the cluster's newest.
 */
function withVersions(
  { cluster, services, ...others }: Spec,
  own: ReadonlyMap<string, FolderBlueprint>,
): Spec {
  const pinned = Object.entries(services).map(([name, service]) => {
    const version = own.get(service.blueprint)?.version;
    return [
      name,
      version === undefined ? service : { ...service, blueprint: `${service.blueprint}@${version}` },
    ];
  });
  return { cluster, ...others, services: Object.fromEntries(pinned) };
}

/** One at a time, so that the same folder always gives the same error. */
async function inOrder<T>(names: readonly string[], read: (name: string) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (const name of names) results.push(await read(name));
  return results;
}
