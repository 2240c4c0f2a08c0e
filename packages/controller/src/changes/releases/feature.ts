import type { NodeView, ReleaseOperations } from '@shoal/common';
import type { BlueprintLibrary } from '../../records/blueprints/blueprint-library.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { Vault } from '../../records/vault/vault.js';
import { BlueprintUpdater, type BlueprintUpdaterDeps } from './blueprint-updates.js';
import { pendingNotices } from './pending-notices.js';
import { ServiceReleases, type ServiceReleasesDeps } from './service-releases.js';

export interface OperationDeps {
  readonly serviceReleases: Pick<ServiceReleases, 'list' | 'deploy' | 'plan' | 'restore'>;
  readonly blueprintUpdater: Pick<BlueprintUpdater, 'list' | 'plan' | 'update'>;
}

const operations: Rows<ReleaseOperations, OperationDeps> = {
  'release.list': {
    summary: 'List the releases of a service, newest first',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/services/:service/releases' },
    run: (input, { parts, actor }) => parts.serviceReleases.list(input, actor),
  },
  'release.deploy': {
    summary: 'Roll out an upload, or a moved image tag, as the new release of a service',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:service/deploy' },
    audit: { input: (input) => input, writtenByPart: ({ changed }) => changed },
    run: (input, { parts, actor }) => parts.serviceReleases.deploy(input, actor),
  },
  'release.plan': {
    summary: 'Show what restoring an earlier release of a service would change',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:service/restore/plan' },
    run: (input, { parts, actor }) => parts.serviceReleases.plan(input, actor),
  },
  'release.restore': {
    summary: 'Restore an earlier release of a service and roll it out',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:service/restore' },
    audit: { input: (input) => input, writtenByPart: ({ changed }) => changed },
    run: (input, { parts, actor }) => parts.serviceReleases.restore(input, actor),
  },
  'release.list-updates': {
    summary: 'List the services whose blueprints have newer versions, and what those fix',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/blueprint-updates' },
    run: (input, { parts, actor }) => parts.blueprintUpdater.list(input, actor),
  },
  'release.plan-update': {
    summary: 'Show what updating the blueprints of services would change',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/blueprint-updates/plan' },
    run: (input, { parts, actor }) => parts.blueprintUpdater.plan(input, actor),
  },
  'release.update': {
    summary: 'Give services the newest versions of their blueprints',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/blueprint-updates' },
    audit: { input: (input) => input, writtenByPart: ({ changed }) => changed },
    run: (input, { parts, actor, signal }) => parts.blueprintUpdater.update(input, actor, signal),
  },
};

export interface FeatureDeps extends ServiceReleasesDeps {
  readonly library: Pick<BlueprintLibrary, 'lastRead'>;
  readonly vault: Pick<Vault, 'current'>;
}

export const releases = feature({
  name: 'releases',
  operations,
  open(deps: FeatureDeps & BlueprintUpdaterDeps) {
    const { serviceEdits, manifests, library, vault } = deps;
    const notices = async (nodes?: readonly NodeView[]) => {
      if (serviceEdits.base === 0) return [];
      const content = await manifests.content(serviceEdits.base);
      const secrets = Object.entries(content.secrets).map(([name, version]) => [
        name,
        vault.current(name, [content.secrets]) ?? version,
      ]);
      const newest = {
        secrets: Object.fromEntries(secrets),
        blueprints: library.lastRead ?? content.blueprints,
      };
      const seen = nodes && new Set(nodes.flatMap(({ services }) => services.map(({ service }) => service)));
      return pendingNotices(content, newest, (service) => seen?.has(service) ?? true);
    };
    return {
      parts: { serviceReleases: new ServiceReleases(deps), blueprintUpdater: new BlueprintUpdater(deps) },
      notices: () => notices(),
      scopedNotices: notices,
    };
  },
  scoped: ({ serviceReleases, blueprintUpdater }) => ({ serviceReleases, blueprintUpdater }),
});
