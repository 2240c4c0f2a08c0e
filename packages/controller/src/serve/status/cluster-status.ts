import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ControllersView,
  demoTrafficMarker,
  type NodeView,
  type Notice,
  noticeText,
  type StatusView,
  scopeListHas,
  version,
} from '@shoal/common';
import { nodeVerdict } from '@shoal/common/words';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { GitSource } from '../../changes/git/git-source.js';
import { scopedDrains } from '../../changes/scopes/scoped-views.js';
import type { LicenseKeeper } from '../../fleet/license/license-keeper.js';
import { certificateNotices } from '../../fleet/nodes/certificate-ends.js';
import { type DrainRequests, drainNotices } from '../../fleet/nodes/drain-requests.js';
import type { HostCondition } from '../../fleet/nodes/host-reports.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { PauseReasons } from '../../fleet/nodes/pause-reasons.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { rolloutView } from '../../fleet/rollout/view.js';
import { takeoverNotices } from '../../fleet/takeover/notices.js';
import type { Takeover } from '../../fleet/takeover/takeover.js';
import type { Alerts } from '../../observe/alerts/alerts.js';
import {
  type RefusedRequests,
  refusedNotices,
  refusedRequests,
} from '../../observe/alerts/refused-requests.js';
import { type Causes, markExplained, noCauses } from '../../observe/causes/causes.js';
import type { StatStorage } from '../../observe/telemetry/storage.js';
import { type ContainedFailures, failureNotice } from '../../records/feature/contained-failures.js';
import type { Backups } from '../../recovery/backup/backups.js';
import { dataBackupNotices, dataBackups } from '../../recovery/backup/data-backups.js';
import type { Drills } from '../../recovery/drills/drills.js';
import { hostNotices } from './host-notices.js';
import { nodeNotices } from './node-notices.js';
import { isUnsettled, rolloutNotices } from './rollout-notices.js';
import { scopedSources } from './scoped-sources.js';

export interface StatusDeps {
  readonly causes: (scope?: ResolvedScope) => Promise<Causes>;
  readonly cluster: { readonly id: string; readonly name: string };
  readonly startedAt: number;
  readonly config: { readonly dataDir: string };
  readonly license: Pick<LicenseKeeper, 'view'>;
  readonly nodes: Pick<Nodes, 'views'> & { readonly copies: Pick<Nodes['copies'], 'notices'> };
  readonly holds: Pick<PauseReasons, 'notices' | 'isHeld'>;
  readonly drains: Pick<DrainRequests, 'all'>;
  readonly rollouts: Pick<Rollouts, 'shown' | 'current' | 'versions'>;
  /** Whether the caller is told of this service's failed changes. Default: of all. */
  readonly hasService?: (service: string) => boolean;
  readonly listControllers: () => ControllersView;
  readonly takeover: Pick<Takeover, 'view'>;
  readonly backups: Pick<Backups, 'view'>;
  readonly drills: Pick<Drills, 'views'>;
  readonly gitSource: Pick<GitSource, 'view'>;
  readonly hosts: () => readonly HostCondition[];
  /** The notices of all features. */
  readonly notices: (nodes: readonly NodeView[], isScoped: boolean) => Promise<readonly Notice[]>;
  readonly stats: Pick<StatStorage, 'query' | 'latest'>;
  readonly alerts: Pick<Alerts, 'notices'>;
  readonly failures: ContainedFailures;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

/** An overview of the cluster, with everything that needs attention. */
export class ClusterStatus {
  readonly #deps: StatusDeps;

  constructor(deps: StatusDeps) {
    this.#deps = deps;
  }

  /** `reach`: only these nodes and services; the rollouts stay complete. */
  async view(scope?: ResolvedScope): Promise<StatusView> {
    if (scope !== undefined) return new ClusterStatus(within(this.#deps, scope)).view();
    const { cluster, startedAt, license, holds, nodes, drains, rollouts, stats, now } = this.#deps;
    const failed: Notice[] = [];
    const optional = async <T>(source: string, read: () => T | Promise<T>): Promise<T | undefined> => {
      const result = await this.#deps.failures.attempt(source, read);
      if (result === undefined) failed.push(failureNotice(source));
      return result?.value;
    };
    const refusals = (await optional('refused requests', () => refusedRequests(stats, now()))) ?? [];
    const git = await optional('which commit runs', () => this.#deps.gitSource.view());
    const backups = 'the backups of services';
    const content = rollouts.versions.goodContent;
    const causes = await optional('the causes of problems', () => this.#deps.causes());
    const views = nodes.views();
    const data =
      (content && (await optional(backups, () => dataBackups(content, views, stats.latest(), now())))) ?? [];
    const licensed = license.view();
    const { shown, current, versions } = rollouts;
    const listed = this.#deps.listControllers();
    const own = this.#notices(views, refusals, [...dataBackupNotices(data, now()), ...failed]);
    // Read in one turn, so that its parts agree.
    const view = {
      clusterId: cluster.id,
      clusterName: cluster.name,
      version,
      startedAt,
      tier: licensed.tier,
      license: licensed,
      revision: { running: versions.lastSuccess, latest: versions.latest },
      nodes: countWords(views.map(nodeVerdict)),
      leases: countWords(views.flatMap(({ lease }) => lease?.state ?? [])),
      drained: drains.all(),
      backup: this.#deps.backups.view(),
      dataBackups: data,
      drills: this.#deps.drills.views(),
      ...(listed.store === 'etcd' ? { controllers: listed.controllers } : {}),
      ...(git && {
        git: { running: git.running, rollingOut: git.rollingOut, waiting: git.waiting, paused: git.paused },
      }),
      ...(existsSync(join(this.#deps.config.dataDir, demoTrafficMarker)) && { demoTraffic: true }),
      rollout: shown === undefined ? null : rolloutView(shown, shown.revision, holds.isHeld),
      rollouts: current.filter(isUnsettled).map((state) => rolloutView(state, state.revision, holds.isHeld)),
    };
    // No node reports to a controller on standby, so all else that it knows is out of date.
    const found = own === undefined ? holds.notices() : [...own, ...(await this.#deps.notices(views, false))];
    const notices = [...listed.notices, ...found];
    const warnings = [...licensed.warnings, ...notices].map(noticeText);
    if (own === undefined || !causes?.faults.length) return { ...view, notices, warnings };
    const { faults } = causes;
    return {
      ...view,
      causes: faults.map(({ notice }) => notice),
      notices: markExplained(notices, faults),
      warnings,
    };
  }

  /** All notices, also the license's, without those that alerts show. Alerts are made from them. */
  async noticesForAlerts(): Promise<Notice[]> {
    const { notices, license } = await new ClusterStatus({
      ...this.#deps,
      alerts: { notices: () => this.#deps.alerts.notices(() => false) },
      causes: async () => noCauses,
    }).view();
    return [...license.warnings.map(({ message: _, ...notice }) => notice), ...notices];
  }

  /** Those that belong to no feature; undefined on standby. */
  #notices(
    views: readonly NodeView[],
    refusals: readonly RefusedRequests[],
    others: readonly Notice[],
  ): Notice[] | undefined {
    const { nodes, rollouts, alerts, now, hasService = () => true } = this.#deps;
    const controller = this.#deps.takeover.view();
    if (controller.role === 'standby') return undefined;
    const at = now();
    const own = rollouts.current.filter(
      ({ services = [] }) => services.length === 0 || services.some(hasService),
    );
    // The Git source has notices of its own, with more actions.
    const active = alerts.notices().filter(({ code }) => code !== 'git-blocked');
    return [
      ...this.#deps.holds.notices(),
      ...takeoverNotices(controller),
      ...active,
      ...hostNotices(this.#deps.hosts()),
      ...nodes.copies.notices(),
      ...views
        .flatMap((view) => nodeNotices(view, at, hasService))
        .filter((notice) => !isAmong(active, notice)),
      ...certificateNotices(views, at),
      ...rolloutNotices(own, rollouts.versions.latest, views, at),
      ...refusedNotices(refusals, views),
      ...drainNotices(views),
      ...others,
    ];
  }
}

/** Names each part, so that a new one doesn't compile until somebody has decided what a scope may see of it. */
function within(deps: StatusDeps, scope: ResolvedScope): StatusDeps {
  const { cluster, startedAt, license, holds, rollouts, listControllers, takeover } = deps;
  const { backups, gitSource, failures, now } = deps;
  const sources = scopedSources(deps, scope);
  const copies = {
    notices: () => deps.nodes.copies.notices().filter(({ subject }) => scope.touches(subject.name)),
  };
  const drained = deps.drains
    .all()
    .map((drain) => ({ ...drain, services: scopedDrains(drain.node, drain.services, scope) }));
  return {
    cluster,
    config: deps.config,
    startedAt,
    license,
    holds,
    rollouts,
    hasService: (service) => scopeListHas(scope.scope.services, service),
    listControllers,
    takeover,
    backups,
    drills: {
      views: () =>
        deps.drills
          .views()
          .filter(({ service }) => service !== null && scopeListHas(scope.scope.services, service)),
    },
    gitSource: { view: () => gitSource.view(true) },
    failures,
    now,
    ...sources,
    causes: () => deps.causes(scope),
    nodes: { ...sources.nodes, copies },
    drains: { all: () => drained.filter(({ services }) => services.length > 0) },
    hosts: () => deps.hosts().filter(({ name }) => scope.touches(name)),
    notices: (nodes) => deps.notices(nodes, true),
  };
}

/** Whether an alert reports the same, with more details. */
function isAmong(alerts: readonly Notice[], { code, subject }: Notice): boolean {
  return alerts.some((alert) => alert.code === code && alert.subject.name === subject.name);
}

/** How often each word occurs. */
export function countWords(words: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const word of words) counts[word] = (counts[word] ?? 0) + 1;
  return counts;
}
