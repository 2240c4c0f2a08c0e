import { offSitePlace, type StoredImage, uploadUses } from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import { HeldSecret } from '../../base/config/secret-file.js';
import type { ServiceVersions } from '../../fleet/rollout/service-versions.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import type { Disclose } from '../../records/vault/disclosure.js';
import type { UsedFile } from './large-files.js';
import type { S3Settings } from './settings.js';

/** What the running spec's `offSite` means for the controller's backups. */
export interface OffSiteTarget {
  /** The same object for as long as the settings stay the same. */
  readonly s3: S3Settings;
  readonly revision: number;
  /** The uploads and images that revisions use now, as far as the controller has them. */
  files(): Promise<UsedFile[]>;
}

export interface OffSiteDeps {
  readonly rollouts: { readonly versions: Pick<ServiceVersions, 'goodContent' | 'lastSuccess'> };
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  readonly disclose: Disclose;
  readonly uploadReplicas: {
    read(sha256: string, offset: number): Promise<{ data: string; bytes: number } | null>;
  };
  readonly archives: {
    all(): Promise<readonly Pick<StoredImage, 'name' | 'sha256' | 'bytes'>[]>;
    part(sha256: string, start: number): Promise<Buffer | undefined>;
  };
}

/** Returns a function that finds the present target; undefined if the spec has none. */
export function followOffSite(deps: OffSiteDeps): () => Promise<OffSiteTarget | undefined> {
  let known: { readonly id: string; readonly s3: S3Settings } | undefined;
  return async () => {
    const { goodContent: content, lastSuccess: revision } = deps.rollouts.versions;
    if (content?.spec.offSite === undefined) return undefined;
    const { url, region = 'us-east-1', accessKeyId, secretKey } = content.spec.offSite;
    const use = { name: secretKey.secret, version: content.secrets[secretKey.secret] };
    const id = JSON.stringify([url, region, accessKeyId, use]);
    if (known?.id !== id) {
      const { origin, bucket, folder } = offSitePlace({ url });
      const disclosure = await deps.disclose({ ...byController, role: 'admin' });
      const secretKeyFile = new HeldSecret(
        await disclosure.reveal({ ...use, purpose: 'off-site-backups', to: url }),
      );
      known = {
        id,
        s3: { url: `${origin}${bucket}`, prefix: `${folder}controller`, region, accessKeyId, secretKeyFile },
      };
    }
    return { s3: known.s3, revision, files: () => usedFiles(deps) };
  };
}

async function usedFiles({ revisionsInUse, uploadReplicas, archives }: OffSiteDeps): Promise<UsedFile[]> {
  const files = new Map<string, UsedFile>();
  const pinned = new Set<string>();
  for (const content of await revisionsInUse()) {
    for (const sha256 of uploadUses(content).flatMap((use) => use.sha256 ?? [])) {
      if (files.has(sha256)) continue;
      const read = async (offset: number) =>
        Buffer.from((await uploadReplicas.read(sha256, offset))?.data ?? '', 'base64');
      const found = await uploadReplicas.read(sha256, 0);
      if (found) files.set(sha256, { kind: 'upload', sha256, bytes: found.bytes, read });
    }
    const pins = Object.values(content.images ?? {}).flatMap((byName) => Object.values(byName));
    for (const { sha256 } of pins.flatMap((pin) => pin.archives ?? [])) pinned.add(sha256);
  }
  // In the order in which they were added, because a name means its last image.
  for (const { name, sha256, bytes } of await archives.all()) {
    const read = (offset: number) => archives.part(sha256, offset);
    if (!pinned.has(sha256) || !(await read(0))) continue;
    const names = [...(files.get(sha256)?.names ?? []), name];
    files.set(sha256, { kind: 'image', sha256, bytes, names, read });
  }
  return [...files.values()];
}
