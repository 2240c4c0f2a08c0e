import type { UpgradeOperations } from '@shoal/common';
import { type NodeView, packageKeysFile, stagedDirectory, version } from '@shoal/common';
import type { UploadReplicas } from '../../changes/uploads/replicas.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { upgradeKey } from './after-rollback.js';
import { controllerHost, stageAsRoot } from './controller-host.js';
import { PackageUploads } from './package-uploads.js';
import { runStagedChecks } from './staged-checks.js';
import { Upgrades, type UpgradesDeps } from './upgrades.js';

export interface OperationDeps {
  readonly upgrades: Pick<Upgrades, 'versions' | 'plan' | 'start' | 'undo'>;
  readonly packageUploads: Pick<PackageUploads, 'write' | 'add'>;
}

/** Upgrades of Shoal itself. */
const operations: Rows<UpgradeOperations, OperationDeps> = {
  'upgrade.get': {
    summary: 'Show the versions of Shoal in the cluster, and the newest upgrade',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/upgrade' },
    run: (_input, { parts }) => parts.upgrades.versions(),
  },
  'upgrade.plan': {
    summary: 'Show which hosts an upgrade would change',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/upgrade/plan' },
    run: (_input, { parts, actor }) => parts.upgrades.plan(actor.role === 'admin'),
  },
  'upgrade.write': {
    summary: 'Upload one chunk of a signed Shoal package; upgrade.add completes the upload',
    role: 'admin',
    http: { method: 'POST', path: '/upgrade/write' },
    // Failures are recorded, and so is `upgrade.add`.
    audit: { input: ({ name, bytes }) => ({ name, bytes }), writtenByPart: () => true },
    run: (input, { parts }) => parts.packageUploads.write(input),
  },
  'upgrade.add': {
    summary: 'Verify the packages that were sent with upgrade.write, and stage them for an upgrade',
    role: 'admin',
    http: { method: 'POST', path: '/upgrade/packages' },
    audit: { input: (input) => input },
    run: (input, { parts }) => parts.packageUploads.add(input),
  },
  'upgrade.start': {
    summary: 'Upgrade the controller, then the agents, to the staged packages',
    role: 'admin',
    http: { method: 'POST', path: '/upgrade' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.upgrades.start(input, actor),
  },
  'upgrade.undo': {
    summary: 'Return the controller to its previous version, if no agent has been upgraded',
    role: 'admin',
    http: { method: 'POST', path: '/upgrade/undo' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.upgrades.undo(input, actor),
  },
};

export const upgrades = feature({
  name: 'upgrades',
  storeKeys: [upgradeKey],
  operations,
  async open(
    deps: Omit<UpgradesDeps, 'host' | 'directory' | 'keysFile' | 'version' | 'check'> & {
      readonly config: { readonly dataDir: string };
      readonly uploadReplicas: UploadReplicas;
    },
  ) {
    const installed = {
      host: controllerHost(),
      directory: stagedDirectory,
      keysFile: packageKeysFile,
      version,
    };
    const upgrades = new Upgrades({
      ...deps,
      ...installed,
      check: (file) => runStagedChecks(file, deps.config.dataDir),
    });
    await upgrades.open();
    const packageUploads = new PackageUploads({
      ...installed,
      upgrades,
      files: deps.uploadReplicas.local,
      stage: installed.host && stageAsRoot,
    });
    const notices = (nodes: readonly NodeView[]) => upgrades.notices(nodes);
    return {
      parts: { upgrades, packageUploads },
      running: { stop: () => upgrades.stop() },
      notices,
      scopedNotices: notices,
    };
  },
});
