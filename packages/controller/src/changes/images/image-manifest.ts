import { imageArchitecture, isMapping, jsonObject, plainText } from '@shoal/common';
import { RegistryError } from './registry-error.js';

/** For `Accept`. A registry hides or converts manifests of other types, which gives another digest. */
export const manifestTypes: string = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

const configTypes = [
  'application/vnd.oci.image.config.v1+json',
  'application/vnd.docker.container.image.v1+json',
];

/** The architectures on which an image runs with Linux. `any`: the image doesn't say, or wasn't read. */
export type Architectures = readonly string[] | 'any';

export function isDigest(value: unknown): value is string {
  return typeof value === 'string' && /^sha256:[0-9a-f]{64}$/.test(value);
}

/**
 * Reads an index, which has the architectures, or the manifest of one image, which has the digest of its
 * configuration.
 * @throws RegistryError for anything else
 */
export function readManifest(text: string): { architectures: Architectures } | { config: string } {
  const { schemaVersion, manifests, config, artifactType } = jsonObject(text) ?? {};
  if (schemaVersion === 1)
    throw new RegistryError('unusable', 'It has the obsolete format "schema 1". Build and push it again.');
  const { mediaType, digest } = isMapping(config) ? config : {};
  const type = artifactType ?? mediaType;
  if (typeof type === 'string' && !configTypes.includes(type)) {
    const what = type.includes('.helm.') ? 'a Helm chart' : `of type ${plainText(type, 80)}`;
    throw new RegistryError('unusable', `It is ${what}, not a container image. Use the name of an image.`);
  }
  if (Array.isArray(manifests))
    return {
      architectures: architecturesOf(
        manifests.filter(isMapping).map(({ platform }) => platform),
        true,
      ),
    };
  if (isDigest(digest)) return { config: digest };
  throw new RegistryError('unavailable', "The server's answer is not the manifest of an image.");
}

/** The variants that podman picks from an index, whatever the processor can do. For 32-bit ARM, that depends on it. */
const plainVariants: ReadonlyMap<string, readonly unknown[]> = new Map([
  ['amd64', ['']],
  ['arm64', ['', 'v8']],
]);

/** `platforms`: from the entries of an index, or an image's configuration. Other variants are like `amd64/v2`. */
export function architecturesOf(platforms: readonly unknown[], isIndex = false): Architectures {
  const found = new Set<string>();
  for (const platform of platforms) {
    const { os, architecture, variant } = isMapping(platform) ? platform : {};
    if (typeof architecture !== 'string' || architecture === '') return 'any';
    if ((os || 'linux') !== 'linux' || !/^\w{1,20}$/.test(architecture)) continue;
    const name = imageArchitecture(architecture);
    const isSkipped = isIndex && plainVariants.get(name)?.includes(variant ?? '') === false;
    found.add(isSkipped ? `${name}/${plainText(String(variant), 20)}` : name);
  }
  return [...found].sort();
}
