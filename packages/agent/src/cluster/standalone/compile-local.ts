import {
  builtinBlueprintsDir,
  checkEnforcement,
  checkFeatures,
  checkJson,
  checkPorts,
  checkSpec,
  compileManifest,
  featuresInForce,
  freeLimits,
  loadBlueprints,
  type Manifest,
  type NodeWithAddress,
  parseSpec,
  parseYaml,
  readTextFile,
  runBlueprintChecks,
  ShoalError,
  type SpecContent,
  withImplied,
  withImpliedNeeds,
} from '@shoal/common';
import type { SecretValue } from '../../trust/secrets/secret-store.js';

/** The sources of a local manifest. */
export interface LocalSources {
  /** Path of the local spec. */
  readonly file: string;
  /** Directories of blueprints in addition to the built-in ones. */
  readonly blueprints: readonly string[];
  readonly node: { readonly name: string; readonly site: string };
  readonly revision: number;
  /** The secrets that the spec can use, and their file. Default: none. */
  readonly secrets?: { readonly file: string; readonly values: readonly SecretValue[] };
  /** The running manifest: licensed features that it uses stay available. Default: none. */
  readonly running?: Manifest | undefined;
  /** This host, if it has no firewall of Shoal's. Default: it has. */
  readonly unable?: readonly NodeWithAddress[];
  /** Gets a valid spec before its manifest is returned. */
  readonly checked?: ((content: SpecContent) => Promise<void>) | undefined;
}

/** Cluster id in the manifests of standalone hosts. */
export const standaloneClusterId = 'standalone';

/** A standalone host has no license. */
const standaloneLimits = {
  name: 'the free tier of a standalone host',
  features: freeLimits.features,
  hint: 'Licenses apply to clusters only. Join a cluster whose license includes it (cluster.controller), or use another blueprint.',
};

/**
 * Compiles the local spec for this host. Throws `invalid_input` with every problem at file:line:column,
 * `resource_exhausted` for features that need a license, and `not_found` for a missing file.
 */
export async function compileLocal(sources: LocalSources): Promise<Manifest> {
  const text = await readTextFile(sources.file).catch((cause: NodeJS.ErrnoException) => {
    if (ShoalError.is(cause)) throw cause;
    const missing = cause.code === 'ENOENT';
    throw new ShoalError(
      missing ? 'local-spec-missing' : 'local-spec-unreadable',
      missing ? `the local spec ${sources.file} doesn't exist` : `can't read ${sources.file}: ${cause.code}`,
      { hint: 'create it, or set standalone.spec; to join a cluster instead, set cluster.controller', cause },
    );
  });
  const spec = parseSpec(text, sources.file);
  const blueprints = await loadBlueprints([builtinBlueprintsDir(), ...sources.blueprints]);
  const { node, revision, unable = [], secrets = { file: 'the file of secrets', values: [] } } = sources;
  const names = secrets.values.map(({ name }) => name);
  const howToSet = (name: string) => `add it to ${secrets.file}: "${name}: VALUE"`;
  const document = checkJson(parseYaml(text, sources.file));
  checkSpec(
    spec,
    blueprints,
    { nodes: [node], withoutFirewall: unable, secrets: { names, howToSet } },
    document,
  );
  await runBlueprintChecks(spec, blueprints, [node], document);
  await checkPorts(spec, blueprints, [node], document);
  const used = sources.running === undefined ? [] : featuresInForce(sources.running, blueprints);
  checkFeatures({ spec, blueprints }, standaloneLimits, used, document);
  const versions = Object.fromEntries(secrets.values.map(({ name, version }) => [name, version]));
  const content = { spec: withImpliedNeeds(withImplied(spec, blueprints), blueprints), blueprints };
  const isRunning = (service: string): boolean =>
    sources.running?.services.some(({ name }) => name === service) ?? false;
  await checkEnforcement(content, unable, isRunning, document);
  const manifest = compileManifest({
    ...content,
    secrets: versions,
    clusterId: standaloneClusterId,
    node,
    revision,
  });
  await sources.checked?.(content);
  return manifest;
}
