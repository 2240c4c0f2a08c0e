import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { until } from '@shoal/common/testing/until';

/** The login that a registry with `htpasswd` accepts. */
export const testLogin = { username: 'ada', password: 'correct:horse' } as const;
const passwordHash = '$2b$04$Lcu.WKxv5QcSgOGXJzs2ee1YDtWs2/fbqI95N0MHplqPDNhPWVeBi';

export interface RegistryOptions {
  /** Serves the images of this registry. Push to one without TLS and login, and read from the others. */
  readonly imagesOf?: TestRegistry;
  /** Paths of PEM files. Default: plain HTTP. */
  readonly tls?: { readonly certificate: string; readonly key: string };
  /** `htpasswd`, or the registry's settings `auth.token`. Default: no login. */
  readonly auth?: 'htpasswd' | Readonly<Record<string, string>>;
}

/** How an image differs from an OCI image for Linux on amd64 with one empty layer. */
export interface TestImage {
  /** Several give an index. */
  readonly architectures?: readonly string[];
  readonly os?: string;
  /** Another text gives another digest. */
  readonly content?: string;
  readonly format?: 'oci' | 'docker';
  readonly configType?: string;
}

const types = {
  oci: {
    index: 'application/vnd.oci.image.index.v1+json',
    manifest: 'application/vnd.oci.image.manifest.v1+json',
    config: 'application/vnd.oci.image.config.v1+json',
    layer: 'application/vnd.oci.image.layer.v1.tar+gzip',
  },
  docker: {
    index: 'application/vnd.docker.distribution.manifest.list.v2+json',
    manifest: 'application/vnd.docker.distribution.manifest.v2+json',
    config: 'application/vnd.docker.container.image.v1+json',
    layer: 'application/vnd.docker.image.rootfs.diff.tar.gzip',
  },
};

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

export function digestOf(content: Buffer | string): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}

/** Debian's `docker-registry` on a free loopback port. */
export interface TestRegistry {
  /** `127.0.0.1:PORT`. Without TLS, clients need `insecure`. */
  readonly host: string;
  readonly storage: string;
  /** Pushes `REPOSITORY:TAG`, and returns its digest. The image has no files, so it can't run. */
  push(name: string, image?: TestImage): Promise<string>;
  stop(): Promise<void>;
}

/** Starts a registry that stops with the test. */
export async function startRegistry(
  t: { teardown(end: () => Promise<void>): void },
  { imagesOf, tls, auth }: RegistryOptions = {},
): Promise<TestRegistry> {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-registry-'));
  const storage = imagesOf?.storage ?? join(directory, 'storage');
  const htpasswd = { realm: 'test', path: join(directory, 'htpasswd') };
  writeFileSync(htpasswd.path, `${testLogin.username}:${passwordHash}\n`);
  const config = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: storage } },
    http: { addr: '127.0.0.1:0', tls },
    auth: auth === 'htpasswd' ? { htpasswd } : auth && { token: auth },
  };
  writeFileSync(join(directory, 'config.yml'), JSON.stringify(config));
  // It reads settings from variables that start with REGISTRY_.
  const env = { PATH: process.env['PATH'] };
  const child = spawn('docker-registry', ['serve', 'config.yml'], {
    cwd: directory,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
  });
  await once(child, 'spawn').catch((cause: unknown) => {
    throw new Error('This test needs the package docker-registry', { cause });
  });
  const closed = once(child, 'close');
  const stop = async () => {
    child.kill('SIGKILL');
    await closed;
  };
  t.teardown(async () => {
    await stop();
    rmSync(directory, { recursive: true, force: true });
  });
  const host = await until('the registry to listen', () => {
    if (child.exitCode !== null) throw new Error(`docker-registry failed: ${log}`);
    return /listening on (127\.0\.0\.1:\d+)\D/.exec(log)?.[1];
  });
  return { host, storage, stop, push: (name, image = {}) => push(host, name, image) };
}

async function push(host: string, name: string, image: TestImage): Promise<string> {
  const { architectures = ['amd64'], os = 'linux', content = '', format = 'oci', configType } = image;
  const [repository, tag = 'latest'] = name.split(':');
  const base = `http://${host}/v2/${repository}`;
  const type = types[format];
  const tar = Buffer.alloc(1024);
  const layers = [await pushBlob(base, type.layer, gzipSync(tar))];
  const rootfs = { type: 'layers', diff_ids: [digestOf(tar)] };
  const manifests = [];
  for (const architecture of architectures) {
    const text = JSON.stringify({ architecture, os, rootfs, config: { Labels: { content } } });
    const config = await pushBlob(base, configType ?? type.config, Buffer.from(text));
    const only = architectures.length === 1 ? tag : undefined;
    const manifest = await pushManifest(base, type.manifest, { config, layers }, only);
    if (only !== undefined) return manifest.digest;
    manifests.push({ ...manifest, platform: { architecture, os } });
  }
  return (await pushManifest(base, type.index, { manifests }, tag)).digest;
}

async function pushBlob(base: string, mediaType: string, body: Buffer): Promise<Descriptor> {
  const digest = digestOf(body);
  const location = (await call('POST', `${base}/blobs/uploads/`)).get('location');
  await call('PUT', `${location}&digest=${digest}`, body);
  return { mediaType, digest, size: body.length };
}

async function pushManifest(
  base: string,
  mediaType: string,
  members: object,
  tag?: string,
): Promise<Descriptor> {
  const body = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, ...members }));
  const digest = digestOf(body);
  await call('PUT', `${base}/manifests/${tag ?? digest}`, body, mediaType);
  return { mediaType, digest, size: body.length };
}

async function call(
  method: string,
  url: string,
  body?: Buffer,
  type = 'application/octet-stream',
): Promise<Headers> {
  const headers = { 'content-type': type };
  const response = await fetch(url, { method, headers, body: body ? new Uint8Array(body) : null });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`);
  return response.headers;
}
