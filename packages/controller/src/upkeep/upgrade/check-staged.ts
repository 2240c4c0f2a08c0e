import { compareVersions, packagesFor, ShoalError, type StagedPackage } from '@shoal/common';

/**
 * Returns the version of the staged packages, if the controller runs it or can upgrade itself to it.
 * @throws ShoalError `not_found` if packages are missing, otherwise `failed_precondition`
 */
export function checkStaged(
  packages: readonly StagedPackage[],
  controller: { readonly version: string; readonly arch: string; readonly isPackaged: boolean },
): string {
  const hint = 'Upload the packages in the console, or run: shoal upgrade add FILE...';
  const version = packages[0]?.version;
  if (version === undefined)
    throw new ShoalError('upgrade-package-missing', 'No packages are staged', { hint });
  if (version === controller.version) return version;
  if (compareVersions(version, controller.version) < 0) {
    const message = `The staged version ${version} is older than the controller's ${controller.version}`;
    throw new ShoalError('upgrade-impossible', message, { hint });
  }
  if (!controller.isPackaged) {
    throw new ShoalError(
      'upgrade-impossible',
      "The controller doesn't run from Shoal's Debian packages, so it can't upgrade itself",
      {
        hint: `Install version ${version} the way you installed this one. Then run "shoal upgrade" for the agents.`,
      },
    );
  }
  const { missing } = packagesFor('shoal-controller', controller.arch, { version, packages });
  if (missing.length === 0) return version;
  throw new ShoalError('upgrade-package-missing', `The controller needs ${missing.join(' and ')}`, { hint });
}
