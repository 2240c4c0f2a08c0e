import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';

/** The content of a tar archive, by path. */
export type Files = Record<string, string | Buffer | { readonly link: string }>;

/** An image's configuration and layers. */
export interface Sample {
  readonly architecture: string;
  readonly config: string;
  readonly id: string;
  readonly layers: readonly Buffer[];
}

export function hex(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}

/** Packs files with tar, and returns the archive's path below `root`. */
export function pack(root: string, files: Files, ...flags: string[]): string {
  const folder = mkdtempSync(join(root, 'archive-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    if (typeof content === 'object' && 'link' in content) symlinkSync(content.link, join(folder, name));
    else writeFileSync(join(folder, name), content);
  }
  execFileSync('tar', [...flags, '-C', folder, '-cf', `${folder}.tar`, '.']);
  return `${folder}.tar`;
}

/** An image whose second layer repeats its first. */
export function sample(text: string, architecture: string = 'amd64', os: string = 'linux'): Sample {
  const layers = ['base', 'base', text].map((content) => Buffer.from(content.repeat(1000)));
  const rootfs = { type: 'layers', diff_ids: layers.map((layer) => `sha256:${hex(layer)}`) };
  const config = JSON.stringify({ architecture, os, rootfs });
  return { architecture, config, id: `sha256:${hex(config)}`, layers };
}

/** As Docker 24 and earlier save images: a repeated layer is a link. */
export function oldDocker(...images: (readonly [Sample, string[] | null])[]): Files {
  const files: Files = {};
  const manifest = images.map(([{ config, layers }, RepoTags]) => {
    const Layers = layers.map((_, index) => `${hex(config + index)}/layer.tar`);
    for (const [index, path] of Layers.entries())
      files[path] = index === 1 ? { link: `../${Layers[0]}` } : (layers[index] ?? '');
    files[`${hex(config)}.json`] = config;
    return { Config: `${hex(config)}.json`, RepoTags, Layers };
  });
  return { ...files, 'manifest.json': JSON.stringify(manifest) };
}

/** As Docker saves from containerd's store: an index with an attestation, and a platform that isn't there. */
export function containerdDocker(name: string, ...images: Sample[]): Files {
  const files: Files = { 'oci-layout': '{"imageLayoutVersion":"1.0.0"}' };
  const blob = (type: string, content: string | Buffer) => {
    files[`blobs/sha256/${hex(content)}`] = content;
    return {
      mediaType: `application/vnd.oci.image.${type}`,
      digest: `sha256:${hex(content)}`,
      size: content.length,
    };
  };
  const manifests = [...images, sample('provenance', 'unknown', 'unknown')].map(({ config, layers }) => {
    const parts = {
      config: blob('config.v1+json', config),
      layers: layers.map((layer) => blob('layer.v1.tar+gzip', gzipSync(layer))),
    };
    const { os, architecture } = JSON.parse(config);
    const paths = [parts.config, ...parts.layers].map(({ digest }) => `blobs/${digest.replace(':', '/')}`);
    files['manifest.json'] ??= JSON.stringify([
      { Config: paths[0], RepoTags: [name], Layers: paths.slice(1) },
    ]);
    return {
      ...blob('manifest.v1+json', JSON.stringify({ schemaVersion: 2, ...parts })),
      platform: { os, architecture },
    };
  });
  const absent = { digest: `sha256:${hex('absent')}`, platform: { os: 'linux', architecture: 's390x' } };
  const index = blob(
    'index.v1+json',
    JSON.stringify({ schemaVersion: 2, manifests: [absent, ...manifests] }),
  );
  const annotations = { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': 'latest' };
  return {
    ...files,
    'index.json': JSON.stringify({ schemaVersion: 2, manifests: [{ ...index, annotations }] }),
  };
}
