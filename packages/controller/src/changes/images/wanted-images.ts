import {
  type Blueprint,
  type BlueprintSet,
  type ContainerDefinition,
  type DocumentPath,
  filterOf,
  type ImageReference,
  imageReferenceExpected,
  jsonObject,
  messageOf,
  type NodePlace,
  type Params,
  paramLayers,
  parseImageReference,
  plainText,
  type RegistryAccess,
  type ResolvedParams,
  renderTemplate,
  resolveLayers,
  runsOn,
  type ServiceSpec,
  type Spec,
  secretReferences,
  usedVariables,
  withReferencesAsText,
} from '@shoal/common';
import type { Disclosure } from '../../records/vault/disclosure.js';

export interface ImageNode extends NodePlace {
  /** As Node.js or Debian names it. Default: unknown, so it isn't checked. */
  readonly architecture?: string | undefined;
}

/** What decides which images are needed. */
export interface ImageSources {
  /** It has passed `checkSpec`. */
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
  readonly nodes: readonly ImageNode[];
  readonly secrets: Pick<Disclosure, 'has'>;
}

/** A message about a place in the spec. */
export interface Finding {
  readonly path: DocumentPath;
  readonly message: string;
}

/** How to connect to a registry, without the values of secrets. */
export interface Login {
  /** The same for equal logins. */
  readonly key: string;
  /** The names of the secrets that it needs. */
  readonly secrets: readonly string[];
  /** The access with these values of its secrets, or what is wrong with it. */
  access(values: ReadonlyMap<string, string>): Promise<RegistryAccess | string>;
}

/** An image that a service needs on the nodes that have the same parameters. */
export interface WantedImage {
  readonly service: string;
  readonly reference: ImageReference;
  readonly login: Login;
  readonly nodes: readonly ImageNode[];
  /** Where the spec sets the name. */
  readonly path: DocumentPath;
  /** Where the spec sets the access, or else the name. */
  readonly accessPath: DocumentPath;
}

interface Variant extends ResolvedParams {
  readonly name: string;
  readonly service: ServiceSpec;
  readonly blueprint: Blueprint;
  readonly nodes: readonly ImageNode[];
}

const pemStart = '-----BEGIN CERTIFICATE-----';

/** The images of a spec's containers, and the mistakes in their names and registry settings. */
export async function wantedImages(
  sources: ImageSources,
): Promise<{ wanted: WantedImage[]; mistakes: Finding[] }> {
  const wanted: WantedImage[] = [];
  const mistakes: Finding[] = [];
  for (const [name, service] of Object.entries(sources.spec.services)) {
    const blueprint = sources.blueprints.get(service.blueprint);
    const container = blueprint?.process?.container;
    if (blueprint === undefined || container === undefined) continue;
    for (const variant of variantsOf(name, service, blueprint, sources.nodes)) {
      const found = await wantedBy(variant, container, sources.secrets);
      if ('message' in found) mistakes.push(found);
      else wanted.push(found);
    }
  }
  return { wanted, mistakes };
}

/** One for each combination of overrides, including those of nodes that have yet to join. */
function variantsOf(
  name: string,
  service: ServiceSpec,
  blueprint: Blueprint,
  all: readonly ImageNode[],
): Variant[] {
  const { nodes: selector, perSite = {} } = service;
  const { site: ownSite = '', labels } = filterOf(selector);
  const future = [ownSite, ...Object.keys(perSite)].map((site) => ({ name: '', site, labels }));
  const running = [...all, ...future].filter((node) => runsOn(service, node));
  const variants = new Map<string, Variant & { nodes: ImageNode[] }>();
  for (const node of running.length > 0 ? running : [{ name: '', site: '' }]) {
    const layers = paramLayers(service, node);
    const key = JSON.stringify(layers.map(({ path }) => path));
    const variant = variants.get(key) ?? {
      ...resolveLayers(blueprint, layers),
      ...{ name, service, blueprint, nodes: [] },
    };
    if (node.name !== '') variant.nodes.push(node);
    variants.set(key, variant);
  }
  // Without nodes, required parameters may be missing.
  return [...variants.values()].filter(
    ({ nodes, params }) =>
      nodes.length > 0 || Object.keys(blueprint.parameters).every((key) => Object.hasOwn(params, key)),
  );
}

async function wantedBy(
  variant: Variant,
  { image, registry = '' }: ContainerDefinition,
  known: ImageSources['secrets'],
): Promise<WantedImage | Finding> {
  const { name: service, nodes, params } = variant;
  const path = placeOf(variant, await parametersIn(image, params)) ?? ['services', service, 'blueprint'];
  const reference = await renderName(variant, image);
  if (typeof reference === 'string') return { path, message: reference };
  const used = await parametersIn(registry, params);
  const accessPath = placeOf(variant, used) ?? path;
  const given = used.map((key) => params[key]);
  const secrets = [...new Set([...secretReferences(given)].map(({ name }) => name))];
  const missing = secrets.find((name) => !known.has(name));
  if (missing !== undefined)
    return { path: accessPath, message: `no such secret "${missing}". Set it: shoal secret set ${missing}` };
  // The error of a template can contain its values, so it isn't shown.
  const textWith = (secret: (name: string) => string) =>
    render(variant, registry, secret).catch(() => undefined);
  // The placeholder is valid for every member. If a secret holds the JSON itself, only its value can be checked.
  const sample = await textWith(() => pemStart);
  const checked = parseAccess(sample);
  if (typeof checked === 'string' && (secrets.length === 0 || jsonObject(sample ?? '') !== undefined))
    return { path: accessPath, message: checked };
  const login: Login = {
    key: secrets.length === 0 ? JSON.stringify(checked) : JSON.stringify([registry, given]),
    secrets,
    access: async (values) => parseAccess(await textWith((name) => values.get(name) ?? '')),
  };
  return { service, reference, login, nodes, path, accessPath };
}

/** The name, or what is wrong with it. It is rendered without the values of secrets. */
async function renderName(variant: Variant, template: string): Promise<ImageReference | string> {
  try {
    const text = await render(variant, template, () => 'a');
    if (text !== (await render(variant, template, () => 'bb')))
      return "the name of an image can't contain a secret, because plans and logs show it. Write it as text.";
    const found = JSON.stringify(plainText(text));
    return parseImageReference(text) ?? `expected ${imageReferenceExpected}, found ${found}`;
  } catch (thrown) {
    return `the image of blueprint "${variant.blueprint.name}" can't be rendered: ${messageOf(thrown)}`;
  }
}

async function render(
  { blueprint, params }: Variant,
  template: string,
  secret: (name: string) => string,
): Promise<string> {
  const context = { params: withReferencesAsText(blueprint, params, secret) };
  return (await renderTemplate(template, 'process.container', context)).trim();
}

/** The access, or what is wrong with it. Empty texts count as absent. */
function parseAccess(text: string | undefined): RegistryAccess | string {
  const value = text === '' || text === 'null' ? {} : jsonObject(text ?? '');
  const given = Object.entries(value ?? {}).filter(([, member]) => member !== '' && member !== null);
  const isValid = given.every(
    ([key, member]) => typeof member === (key === 'insecure' ? 'boolean' : 'string'),
  );
  if (value === undefined || !isValid)
    return "the blueprint's `registry` must give a JSON object with username, password, ca or insecure";
  const access: RegistryAccess = Object.fromEntries(given);
  if (access.password !== undefined && access.username === undefined)
    return 'the registry has a `password` but no `username`. Set both.';
  if (access.ca?.includes(pemStart) === false)
    return "the registry's `ca` must be the text of a certificate in PEM format";
  return access;
}

async function parametersIn(template: string, params: Params): Promise<string[]> {
  const paths = (await usedVariables(template)).map(({ path }) => path);
  return paths.flatMap(([root, key]) => (root !== 'params' ? [] : (key ?? Object.keys(params))));
}

/** Where the spec sets one of these parameters. Overrides come first. */
function placeOf({ name, service, sourceOf }: Variant, keys: readonly string[]): DocumentPath | undefined {
  const paths = keys.map((key) => sourceOf([key]));
  const path =
    paths.find(([layer]) => layer !== 'params') ??
    paths.find(([, key = '']) => Object.hasOwn(service.params ?? {}, key));
  return path && ['services', name, ...path];
}
