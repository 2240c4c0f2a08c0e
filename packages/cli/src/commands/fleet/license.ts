import type { Command } from 'commander';
import { addClusterLicenseCommands } from './cluster-license.js';
import { addVendorCommands } from './license-vendor.js';

/** `shoal license ...`. */
export function addLicenseCommands(program: Command): void {
  const license = program
    .command('license')
    .description(
      "Manage the cluster's license. The commands for vendors create licenses, and need no controller.",
    );
  addClusterLicenseCommands(license);
  addVendorCommands(license);
}
