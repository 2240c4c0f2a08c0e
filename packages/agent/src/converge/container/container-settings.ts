import { isIP } from 'node:net';
import {
  type ContainerDefinition,
  type ContainerSettings,
  canonicalJson,
  containerMistakes,
  containerSettingsSchema,
  isMapping,
  type JsonSchema,
  parseDuration,
  ShoalError,
} from '@shoal/common';
import type { Renderer } from '../template/renderer.js';

/** All other fields end up in the unit, in `ps` or in `podman inspect`. */
const confidential = ['registry', 'secrets', 'secretEnvironment', 'files'];

const longestStop = '24h';

/** Where a container finds its secrets. */
export const secretsDirectory = '/run/secrets';

/**
 * Renders and checks a container's settings. `blind`: a renderer that has other texts in place of all secrets;
 * undefined if there are none. Throws `invalid_input`.
 */
export async function renderSettings(
  definition: ContainerDefinition,
  renderer: Renderer,
  blind: Renderer | undefined,
): Promise<ContainerSettings> {
  const settings: Record<string, unknown> = {};
  for (const [key, template] of Object.entries(definition)) {
    const render = (by: Renderer) =>
      renderValue(template, schemaOf(containerSettingsSchema, key), `container.${key}`, by);
    const value = await render(renderer);
    if (blind !== undefined && !confidential.includes(key))
      refuseSecret(key, value, await render(blind).catch(() => undefined));
    if (value !== undefined) settings[key] = value;
  }
  const mistakes = containerMistakes(settings);
  const checked = settings as unknown as ContainerSettings;
  if (mistakes.length === 0) mistakes.push(...conflicts(checked));
  if (mistakes.length > 0) throw invalid(mistakes.join('; '));
  return checked;
}

/** A template for anything but a text renders to JSON. Undefined: it rendered to nothing. */
async function renderValue(
  value: unknown,
  schema: JsonSchema,
  name: string,
  renderer: Renderer,
): Promise<unknown> {
  if (typeof value === 'string') {
    const text = await renderer.text(value, name);
    if ([schema['type']].flat().includes('string')) return text === '' ? undefined : text;
    return text.trim() === '' ? undefined : parseJson(text, name);
  }
  if (typeof value !== 'object' || value === null) return value;
  const members: [string, unknown][] = [];
  for (const [key, member] of Object.entries(value)) {
    const rendered = await renderValue(member, schemaOf(schema, key), `${name}.${key}`, renderer);
    // An empty argument or variable is still one.
    if (rendered !== undefined || schema['properties'] === undefined) members.push([key, rendered ?? '']);
  }
  return Array.isArray(value) ? members.map(([, member]) => member) : Object.fromEntries(members);
}

function schemaOf({ items, properties, additionalProperties }: JsonSchema, key: string): JsonSchema {
  const found = items ?? (isMapping(properties) ? properties[key] : additionalProperties);
  return isMapping(found) ? found : { type: 'string' };
}

function parseJson(text: string, name: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's message quotes the text, which may be secret.
    throw invalid(`${name}: the template must render to JSON; use the filter "json"`);
  }
}

/** Comparing two renderings also finds a secret that a template has encoded. */
function refuseSecret(key: string, value: unknown, blindValue: unknown): void {
  if (canonicalJson(value ?? null) === canonicalJson(blindValue ?? null)) return;
  throw new ShoalError(
    'rendered-container-secret-visible',
    `container.${key} contains a secret or a private key, which ps or podman inspect would show. Put it into "secrets", and let the program read ${secretsDirectory}/NAME`,
  );
}

function* conflicts(settings: ContainerSettings): Generator<string> {
  const { volumes = [], ports = [], files = {}, secrets = {}, network, stopTimeout = '0s' } = settings;
  for (const [index, { name, hostPath, tmpfs }] of volumes.entries()) {
    if ([name, hostPath, tmpfs].filter((source) => source !== undefined).length !== 1)
      yield `container.volumes[${index}]: expected exactly one of "name", "hostPath" and "tmpfs"`;
  }
  const paths = [
    ...volumes.map(({ path }) => path),
    ...Object.keys(files),
    ...Object.keys(secrets).map((name) => `${secretsDirectory}/${name}`),
  ];
  for (const path of paths.filter((one, index) => paths.indexOf(one) !== index))
    yield `container: ${path} is mounted twice`;
  for (const [name, value] of Object.entries(settings.environment ?? {})) {
    if (String(value).includes('\r\n'))
      yield `container.environment.${name}: podman would change its line breaks from CR LF to LF; use LF, or "files"`;
  }
  for (const [name, value] of Object.entries(settings.secretEnvironment ?? {})) {
    if (/[\r\n]/.test(value))
      yield `container.secretEnvironment.${name}: podman takes only one line; use "secrets"`;
  }
  for (const path of Object.keys(settings.permissions ?? {})) {
    if (!paths.slice(volumes.length).includes(path))
      yield `container.permissions: ${path} is no file or secret`;
  }
  if (ports.length > 0 && network !== 'bridge') yield 'container.ports: needs "network: bridge"';
  for (const [index, { address }] of ports.entries()) {
    if (address !== undefined && isIP(address) === 0)
      yield `container.ports[${index}].address: expected an IP address, found "${address}"`;
  }
  if (parseDuration(stopTimeout) > parseDuration(longestStop))
    yield `container.stopTimeout: expected at most ${longestStop}, found ${stopTimeout}`;
}

/** The error for a mistake in a rendered container. */
export function invalid(message: string): ShoalError {
  return new ShoalError('rendered-container-invalid', message);
}
