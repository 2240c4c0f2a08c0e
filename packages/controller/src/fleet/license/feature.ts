import type { LicenseOperations, Logger } from '@shoal/common';
import { sha256 } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { Nodes } from '../nodes/nodes.js';
import { type ClusterLicense, renewLeases } from './cluster-license.js';
import { alertCodes } from './conditions.js';
import { licenseFileKey } from './license-file.js';
import type { LicenseKeeper } from './license-keeper.js';
import { addLicenseMetrics } from './metrics.js';
import { seenLicensesKey } from './seen-licenses.js';
import { leaseSerialsKey } from './serials.js';

export interface OperationDeps {
  readonly license: Pick<LicenseKeeper, 'view' | 'install' | 'preview' | 'remove'>;
}

/** The cluster's license. The audit log records the hash of its text. */
const operations: Rows<LicenseOperations, OperationDeps> = {
  'license.get': {
    summary: 'Show the license, its limits, how much of them is used, and when it expires',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/license' },
    run: async (_input, { parts }) => parts.license.view(),
  },
  'license.preview': {
    summary: 'Show what installing a license would change, without installing it',
    role: 'admin',
    http: { method: 'POST', path: '/license/preview' },
    run: ({ text }, { parts }) => parts.license.preview(text),
  },
  'license.install': {
    summary: 'Install a license',
    role: 'admin',
    http: { method: 'POST', path: '/license' },
    audit: { input: ({ text }) => ({ sha256: sha256(text.trim()) }), writtenByPart: () => true },
    run: ({ text }, { parts, actor }) => parts.license.install(text, actor),
  },
  'license.remove': {
    summary: 'Remove an installed license; running services keep running',
    role: 'admin',
    http: { method: 'POST', path: '/license/remove' },
    audit: {
      input: ({ id }) => (id === undefined ? {} : { licenseId: id }),
      writtenByPart: () => true,
    },
    run: ({ id }, { parts, actor }) => parts.license.remove(id, actor),
  },
};

/** How often due leases are renewed, ms. */
const renewalMs = 5000;

export interface FeatureDeps extends ClusterLicense {
  readonly nodes: Nodes;
  readonly logger: Logger;
}

export const license = feature({
  name: 'license',
  alertCodes,
  storeKeys: [leaseSerialsKey, licenseFileKey, seenLicensesKey],
  operations,
  open(deps: FeatureDeps) {
    let timer: NodeJS.Timeout | undefined;
    return {
      parts: { license: deps.license },
      serving: {
        start() {
          timer = setInterval(() => renewLeases(deps, deps.leases.renewAfterMs), renewalMs);
        },
        stop: () => clearInterval(timer),
      },
      conditions: () => deps.license.conditions(),
      metrics: (registry) => addLicenseMetrics(registry, deps, deps.nodes),
    };
  },
});
