import type { Command } from 'commander';
import { readLicense } from '../../tasks/license/files.js';
import { action } from '../../terminal/context.js';
import {
  installedText,
  licenseText,
  onlyInstalled,
  previewText,
  removedText,
} from '../../terminal/output/license.js';

/** `shoal license show|install|rm`: for operators, with a running controller. */
export function addClusterLicenseCommands(license: Command): void {
  license
    .command('show')
    .description("Show the cluster's license: tier, usage of each limit, expiry and problems")
    .action(
      action(async (context) => {
        const view = await context.withClient((client) => client.call('license.get', {}));
        context.show(view, (l) => licenseText(l, context.paint));
      }),
    );
  license
    .command('install')
    .argument('<file>', 'The license file, or - for standard input')
    .description(
      'Install a license. Its start date may be in the future. If several installed licenses are valid, the newest applies.',
    )
    .option('--dry-run', 'Only show when the license would take effect and what would change')
    .action(
      action(async (context, file: string, { dryRun = false }: { dryRun?: boolean }) => {
        const text = await readLicense(file);
        if (!dryRun) {
          const view = await context.withClient((client) => client.call('license.install', { text }));
          context.show(view, (l) => installedText(l, context.paint));
          return;
        }
        const { before, after } = await context.withClient(async (client) => ({
          before: await client.call('license.get', {}),
          after: await client.call('license.preview', { text }),
        }));
        context.show({ ...after, dryRun: true }, (l) => previewText(l, before, context.paint));
      }),
    );
  license
    .command('rm')
    .argument('[id]', 'The id of the license, from "shoal license show"')
    .description(
      'Remove an installed license. Services keep running, within the limits of the remaining license or the free tier.',
    )
    .action(
      action(async (context, id?: string) => {
        const input = id === undefined ? {} : { id };
        const { before, after } = await context.withClient(async (client) => ({
          before: await client.call('license.get', {}),
          after: await client.call('license.remove', input),
        }));
        const removed = id ?? onlyInstalled(before);
        context.show({ ...after, removed }, (l) => removedText(removed, before, l, context.paint));
      }),
    );
}
