import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../../machine/base.js';
import { run } from '../../machine/command.js';
import { ensureContainersLayers } from './containers-layer.js';

/** What the test service answers on each path. */
export interface ServiceAnswer {
  /** The variable `VERSION`, which images set. */
  readonly version: string;
  readonly text: string;
  readonly host: string;
}

/** How to build an image. */
export interface ImageOptions {
  readonly version: string;
  /** Default: `localhost/web:VERSION`. */
  readonly name?: string;
  /** The default is what `podman save` writes. */
  readonly format?: 'docker-archive' | 'oci-archive';
  /** Only what the image claims. Default: this machine's. */
  readonly architecture?: string;
  /** More variables, such as `MODE`. */
  readonly environment?: Readonly<Record<string, string>>;
  /** A static program instead of the test service. */
  readonly program?: string;
  /** The paths of its `VOLUME` lines. */
  readonly volumes?: readonly string[];
}

/** An image in an archive on this machine; `host.copyIn` takes its `file`. */
export interface TestImage {
  readonly name: string;
  readonly file: string;
  readonly format: NonNullable<ImageOptions['format']>;
  /** `sha256:` and the digest of its configuration. */
  readonly id: string;
}

let program: Promise<string> | undefined;

/**
 * The path of the test service, a static program. It logs each request as JSON (`time`, `method`, `path`, `status`,
 * `durationMs`), and finishes its requests on SIGTERM.
 * - Variables: `PORT` (8080; or `-listen ADDRESS:PORT`), `TEXT`, `TEXT_FILE` (or `-text-file`), `MODE` (or `-mode`),
 *   `RULES` (JSON; see `verification-cases.ts`).
 * - Modes: `ignore-term`, `exit`, `unhealthy`, and without end `fork` (in an image only) and `eat` (memory).
 * - Paths: `/healthz`, `/sleep?MILLISECONDS`, `/burn?MILLISECONDS` of processor time, `/eat?MEBIBYTES`.
 */
export function serviceProgram(): Promise<string> {
  const script = join(import.meta.dirname, '../../../../../scripts/programs/containers-service.mjs');
  program ??= run([process.execPath, script], { timeoutMs: 600_000 }).then(({ stdout }) => stdout.trim());
  return program;
}

/** Builds an image with the test service as its entry point `/bin/web`, and busybox. Equal options give equal images. */
export async function buildImage(options: ImageOptions): Promise<TestImage> {
  const { name = `localhost/web:${options.version}`, format = 'docker-archive' } = options;
  const layer = readFileSync(await ensureFiles(options.program ?? (await serviceProgram())));
  const variables = { PATH: '/bin', VERSION: options.version, ...options.environment };
  const config = JSON.stringify({
    created: '2025-01-01T00:00:00Z',
    architecture: options.architecture ?? (process.arch === 'x64' ? 'amd64' : process.arch),
    os: 'linux',
    config: {
      Entrypoint: ['/bin/web'],
      Env: Object.entries(variables).map((pair) => pair.join('=')),
      Volumes: options.volumes && Object.fromEntries(options.volumes.map((path) => [path, {}])),
    },
    rootfs: { type: 'layers', diff_ids: [`sha256:${sha256(layer)}`] },
  });
  const files = (format === 'oci-archive' ? ociFiles : dockerFiles)(name, config, layer);
  const key = sha256(name + format + config).slice(0, 12);
  const file = await cached(`image-${key}.tar`, (path) =>
    pack(path, async (folder) => {
      for (const [name, content] of Object.entries(files)) {
        mkdirSync(join(folder, name, '..'), { recursive: true });
        writeFileSync(join(folder, name), content);
      }
      return Object.keys(files);
    }),
  );
  return { name, file, format, id: `sha256:${sha256(config)}` };
}

type Files = Record<string, string | Buffer>;

function dockerFiles(name: string, config: string, layer: Buffer): Files {
  const entry = { Config: `${sha256(config)}.json`, RepoTags: [name], Layers: [`${sha256(layer)}.tar`] };
  return {
    [`${sha256(layer)}.tar`]: layer,
    [entry.Config]: config,
    'manifest.json': JSON.stringify([entry]),
  };
}

function ociFiles(name: string, config: string, layer: Buffer): Files {
  const files: Files = {};
  const blob = (type: string, content: string | Buffer): object => {
    files[`blobs/sha256/${sha256(content)}`] = content;
    const mediaType = `application/vnd.oci.image.${type}`;
    return { mediaType, digest: `sha256:${sha256(content)}`, size: Buffer.byteLength(content) };
  };
  const parts = { config: blob('config.v1+json', config), layers: [blob('layer.v1.tar', layer)] };
  const manifest = blob('manifest.v1+json', JSON.stringify({ schemaVersion: 2, ...parts }));
  const manifests = [{ ...manifest, annotations: { 'org.opencontainers.image.ref.name': name } }];
  const index = JSON.stringify({ schemaVersion: 2, manifests });
  return { ...files, 'index.json': index, 'oci-layout': '{"imageLayoutVersion":"1.0.0"}' };
}

/** The only layer of an image. */
async function ensureFiles(service: string): Promise<string> {
  const [installed = ''] = (await ensureContainersLayers()).installed.split(':');
  const key = sha256(installed + sha256(readFileSync(service))).slice(0, 12);
  return await cached(`image-files-${key}.tar`, (path) =>
    pack(path, async (folder) => {
      const bin = join(folder, 'bin');
      await run(['install', '-d', '-m', '755', bin]);
      await run(['install', '-d', '-m', '1777', join(folder, 'tmp')]);
      await run(['install', service, join(bin, 'web')]);
      copyFileSync(join(installed, 'usr/bin/busybox'), join(bin, 'busybox'));
      await run(['chroot', folder, '/bin/busybox', '--install', '-s', '/bin']);
      return ['bin', 'tmp'];
    }),
  );
}

/** Creates a tar file atomically. `fill` writes into a folder, and returns the names to pack. */
async function pack(path: string, fill: (folder: string) => Promise<string[]>): Promise<void> {
  const folder = `${path}.partial`;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  const names = await fill(folder);
  const packed = join(folder, 'packed.tar');
  await run(['tar', '--sort=name', '--mtime=@0', '-C', folder, '-cf', packed, ...names]);
  renameSync(packed, path);
  rmSync(folder, { recursive: true });
}

function sha256(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
