import { createHash } from 'node:crypto';
import { sha256 } from '../../base/files/sha256.js';
import { getOrAdd } from '../../base/maps.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { canonicalJson } from '../../wire/identity/canonical-json.js';
import type { Manifest, ManifestService } from './manifest.js';

/** The hashed content of a manifest: the canonical JSON of its format and services, without cluster, node and revision. */
export function manifestContent(manifest: Manifest): Buffer {
  return Buffer.concat(piecesOf(manifest, bytesOf));
}

/** The same for many manifests that share entries. The bytes of the entries are cached. */
export function sharedContent(manifest: Manifest): Buffer {
  return Buffer.concat(piecesOf(manifest, cachedBytesOf));
}

/** The hash of `sharedContent`, without putting that together. */
export function sharedContentHash(manifest: Manifest): string {
  const hash = createHash('sha256');
  for (const piece of piecesOf(manifest, cachedBytesOf)) hash.update(piece);
  return hash.digest('hex');
}

const comma = Buffer.from(',');
const bytesOf = (entry: ManifestService): Buffer => Buffer.from(canonicalJson(entry));

/** How many bytes of entries are cached; beyond that, all are dropped and encoded again. */
const mostCachedBytes = 128 * 1024 * 1024;
let cache = { entries: new WeakMap<ManifestService, Buffer>(), bytes: 0 };

function cachedBytesOf(entry: ManifestService): Buffer {
  if (cache.bytes > mostCachedBytes) cache = { entries: new WeakMap(), bytes: 0 };
  return getOrAdd(cache.entries, entry, () => {
    const bytes = bytesOf(entry);
    cache.bytes += bytes.length;
    return bytes;
  });
}

function piecesOf(manifest: Manifest, encode: (entry: ManifestService) => Buffer): Buffer[] {
  const entries = manifest.services.flatMap((entry) => [comma, encode(entry)]).slice(1);
  return [Buffer.from(`${contentHead(manifest)}"services":[`), ...entries, Buffer.from(']}')];
}

/** The hash of a manifest's content, or of a spec's text: SHA-256, hex. */
export function contentHash(content: string | Uint8Array): string {
  return sha256(content);
}

function contentHead({ format }: Manifest): string {
  return `{"format":${canonicalJson(format)},`;
}

/**
 * The start of a manifest's canonical JSON, up to its services. In the order of RFC 8785, `services` is the
 * last member, also in `content`.
 */
function payloadHead({ clusterId, format, node, revision }: Manifest): string {
  return `${canonicalJson({ clusterId, format, node, revision }).slice(0, -1)},`;
}

/** Builds the signed bytes (the manifest's canonical JSON) from its content, which many nodes can share. */
export function manifestPayload(manifest: Manifest, content: Buffer): Buffer {
  const services = content.subarray(Buffer.byteLength(contentHead(manifest)));
  return Buffer.concat([Buffer.from(payloadHead(manifest)), services]);
}

/**
 * Extracts a manifest's content from the bytes that it was parsed from. If they aren't canonical JSON, the
 * content is created again.
 */
export function contentOfPayload(manifest: Manifest, payload: Uint8Array): Buffer {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  const head = Buffer.from(payloadHead(manifest));
  const services = Buffer.from('"services":[');
  const isCanonical =
    bytes.subarray(0, head.length).equals(head) &&
    bytes.subarray(head.length, head.length + services.length).equals(services) &&
    Object.keys(manifest).every((member) => members.has(member));
  if (!isCanonical) return manifestContent(manifest);
  return Buffer.concat([Buffer.from(contentHead(manifest)), bytes.subarray(head.length)]);
}

const members: ReadonlySet<string> = new Set(['clusterId', 'format', 'node', 'revision', 'services']);

/**
 * The content hash of a manifest: SHA-256 (hex) of the canonical JSON of its format and services. Cluster,
 * node and revision aren't part of it, so unchanged content keeps its hash across revisions.
 */
export function manifestHash(manifest: Manifest): string {
  return contentHash(manifestContent(manifest));
}

const hashOf = memoizeByIdentity((entry: ManifestService) =>
  contentHash(cache.entries.get(entry) ?? canonicalJson(entry)).slice(0, 16),
);

/** Identifies a service's entry in a manifest: 16 hex digits, or `none` without an entry. */
export function serviceHash(entry: ManifestService | undefined): string {
  return entry === undefined ? 'none' : hashOf(entry);
}
