import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { type ArchivedFile, archivedBytes, formatImageReference, parseImageReference } from '@shoal/common';
import { ArchiveProblem, type TarFile } from './tar-file.js';

/** A layer in an archive. */
export interface FoundLayer extends ArchivedFile {
  /** Of its content without compression. */
  readonly diffId: string;
  /** Of the file as it is, if its path states that. */
  readonly digest: string | undefined;
}

/** An image in an archive, for one architecture. Its layers aren't verified yet. */
export interface FoundImage {
  /** Full names; none if it was saved by its id. */
  readonly names: readonly string[];
  readonly architecture: string;
  readonly id: string;
  readonly config: ArchivedFile;
  readonly layers: readonly FoundLayer[];
}

/** An image as a manifest lists it. Nothing is checked yet. */
interface Listed {
  readonly names: readonly unknown[];
  readonly config: string;
  readonly layers: readonly string[];
}

/** An archive, and how many more bytes of manifests and configurations may be read from it. */
interface Source {
  readonly tar: TarFile;
  jsonBytesLeft: number;
}

const mostJsonBytes = 8 * 1024 * 1024;
/** Manifests can list the same file again and again, so a small archive could take unlimited memory and time. */
const mostJsonBytesInAll = 64 * 1024 * 1024;
const leastBytesCounted = 16 * 1024;
const mostNames = 1000;
const deepestIndex = 4;

/** The images in an archive of Docker's format or with an OCI layout. Throws ArchiveProblem. */
export async function findImages(tar: TarFile): Promise<FoundImage[]> {
  const source = { tar, jsonBytesLeft: mostJsonBytesInAll };
  const index =
    tar.file('index.json') && tar.file('oci-layout') && (await readJson(source, 'index.json')).value;
  const descriptors = listOf(index?.['manifests']);
  const docker = tar.file('manifest.json') && (await readJson(source, 'manifest.json')).value;
  // Docker 25 and later write both, but only the index lists further architectures.
  const isNested = descriptors.some(({ mediaType }) => /\.(index|list)\./.test(String(mediaType)));
  const found: FoundImage[] = [];
  if (Array.isArray(docker) && !isNested) {
    for (const { RepoTags, Config, Layers } of listOf(docker)) {
      if (typeof Config !== 'string') throw tar.notAnImage();
      const layers = [Layers ?? []].flat().map(String);
      found.push(await readImage(source, { names: [RepoTags].flat(), config: Config, layers }));
    }
  } else {
    for (const one of descriptors) found.push(...(await imagesOf(source, blobOf(one), namesOf(one), 0)));
  }
  if (found.length === 0) throw tar.notAnImage();
  if (found.flatMap(({ names }) => names).length > mostNames) throw tooMany();
  return found;
}

function tooMany(): ArchiveProblem {
  return new ArchiveProblem('lists too many images or names', 'Save fewer images in one archive.');
}

/** Follows a descriptor of an OCI layout. */
async function imagesOf(
  source: Source,
  path: string,
  names: readonly unknown[],
  depth: number,
): Promise<FoundImage[]> {
  const { tar } = source;
  const { manifests, config, layers } = (await readJson(source, path)).value;
  if (manifests === undefined) {
    const listed = { names, config: blobOf(config), layers: listOf(layers).map(blobOf) };
    // An index also lists architectures that weren't saved.
    if (depth > 0 && [listed.config, ...listed.layers].some((blob) => !tar.file(blob))) return [];
    return [await readImage(source, listed)];
  }
  const found: FoundImage[] = [];
  for (const one of depth < deepestIndex ? listOf(manifests) : []) {
    // Attestations have the system "unknown".
    if ((Object(one['platform']).os ?? 'linux') !== 'linux' || !tar.file(blobOf(one))) continue;
    found.push(...(await imagesOf(source, blobOf(one), names, depth + 1)));
  }
  if (found.length === 0) throw ArchiveProblem.damaged('is incomplete: it has no whole image for Linux');
  // Of variants such as arm/v6 and arm/v7, the first one counts.
  return found.filter((one) => one === found.find(({ architecture }) => architecture === one.architecture));
}

async function readImage(source: Source, listed: Listed): Promise<FoundImage> {
  const { value, content, digest: id } = await readJson(source, listed.config);
  const { os, architecture, rootfs } = value;
  const diffIds: unknown = Object(rootfs).diff_ids ?? [];
  if (typeof os !== 'string' || typeof architecture !== 'string' || !/^\w{1,20}$/.test(architecture))
    throw new ArchiveProblem("isn't a container image: it states no system and architecture");
  if (os !== 'linux')
    throw new ArchiveProblem(`contains an image for ${JSON.stringify(os)}`, 'Expected an image for Linux.');
  if (!Array.isArray(diffIds) || diffIds.length !== listed.layers.length)
    throw ArchiveProblem.damaged('is damaged: its manifest and its configuration list different layers');
  const layers = listed.layers.map((path, at) => ({
    ...fileOf(source.tar, path),
    diffId: String(diffIds[at]),
    digest: digestIn(path),
  }));
  const names = listed.names.flatMap((name) => {
    const reference = typeof name === 'string' ? parseImageReference(name) : undefined;
    return reference === undefined || reference.digest !== undefined ? [] : formatImageReference(reference);
  });
  return { names, architecture, id, config: archivedBytes(content), layers };
}

/** `ref.name` is a whole name for podman, but only the tag for Docker, and often for skopeo. */
function namesOf({ annotations }: Readonly<Record<string, unknown>>): unknown[] {
  const { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': ref } = Object(annotations);
  return [name ?? (/[:/]/.test(String(ref)) ? ref : undefined)];
}

function blobOf(descriptor: unknown): string {
  return `blobs/${String(Object(descriptor).digest).replace(':', '/')}`;
}

function digestIn(path: string): string | undefined {
  const [, blob, config] = /sha256[/:]([0-9a-f]{64})$|^([0-9a-f]{64})\.json$/.exec(path) ?? [];
  return (blob ?? config) && `sha256:${blob ?? config}`;
}

function listOf(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  return Array.isArray(value) ? value.map(Object) : [];
}

function fileOf(tar: TarFile, path: string): ArchivedFile {
  const file = tar.file(path);
  if (file === undefined) throw ArchiveProblem.damaged(`is incomplete: ${JSON.stringify(path)} is missing`);
  return file;
}

async function readJson(source: Source, path: string) {
  const file = fileOf(source.tar, path);
  const damaged = ArchiveProblem.damaged(`is damaged: ${JSON.stringify(path)} is invalid`);
  if (file.size > mostJsonBytes) throw damaged;
  source.jsonBytesLeft -= Math.max(file.size, leastBytesCounted);
  if (source.jsonBytesLeft < 0) throw tooMany();
  const content = await buffer(file.read() as AsyncIterable<Uint8Array>);
  const digest = `sha256:${createHash('sha256').update(content).digest('hex')}`;
  if ((digestIn(path) ?? digest) !== digest) throw damaged;
  try {
    return {
      content,
      digest,
      value: Object(JSON.parse(content.toString())) as Readonly<Record<string, unknown>>,
    };
  } catch {
    throw damaged;
  }
}
