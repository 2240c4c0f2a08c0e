import type { StagedPackage, UpgradeView } from '@shoal/common';

/** An upgrade that has just started. */
export const upgradeView: UpgradeView = {
  id: '0123456789abcdef',
  from: '1.0.0',
  to: '2.0.0',
  status: 'controller',
  message: '',
  run: null,
  by: 'ann',
  startedAt: 0,
  endedAt: null,
};

/** All packages of a version, for two architectures. */
export function packagesOf(version: string): StagedPackage[] {
  return ['amd64', 'arm64'].flatMap((architecture) =>
    ['shoal', 'shoal-agent', 'shoal-controller'].map((name) => ({
      name,
      version,
      architecture,
      bytes: 1,
      sha256: `${name}-${architecture}`,
    })),
  );
}
