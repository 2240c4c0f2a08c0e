import type { ApplyResult, RolloutStrategy } from '@shoal/common';
import { call } from '../../data/api/operations.js';
import { editBase } from '../../data/lib/edit-base.js';
import type { Build } from './builds.js';

interface DeployOptions {
  /** May be empty. */
  readonly reason: string;
  readonly pastMigrations: boolean;
  readonly strategy?: RolloutStrategy;
  readonly unchangedSince?: number;
}

/** Commits one revision with these builds. `isRenewal`: the only build is the image that the spec names already. */
export async function deployBuilds(
  builds: readonly [Build, ...Build[]],
  isRenewal: boolean,
  options: DeployOptions,
): Promise<ApplyResult> {
  const [{ service, kind, value }, ...others] = builds;
  if (others.length === 0 && kind === 'upload')
    return call('release.deploy', { service, upload: value, ...options });
  const what = others.length === 0 ? value : `${builds.map((one) => one.service).join(' and ')} together`;
  const reason = options.reason || `deploys ${what}`.slice(0, 200);
  // Its tag may have moved, but an edit that changes no text is about no service.
  if (isRenewal) return call('release.deploy', { service, ...options, reason });
  const ofKind = (wanted: Build['kind']) => builds.filter((one) => one.kind === wanted);
  const edited = await call('spec.edit', {
    edits: ofKind('image').map(
      (one) => ({ op: 'set', path: ['services', one.service, 'params', 'image'], value: one.value }) as const,
    ),
  });
  const uploads = Object.fromEntries(ofKind('upload').map((one) => [one.service, one.value]));
  return call('spec.apply', { spec: edited.spec, ...editBase(edited), uploads, ...options, reason });
}
