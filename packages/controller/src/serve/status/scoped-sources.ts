import { inScope } from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { scopedStats } from '../../changes/scopes/scoped-telemetry.js';
import { scopedNodes } from '../../changes/scopes/scoped-views.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Alerts } from '../../observe/alerts/alerts.js';
import type { StatStorage } from '../../observe/telemetry/storage.js';

/** What the views of the cluster and of its services are made from. */
interface Sources {
  readonly nodes: Pick<Nodes, 'views'>;
  readonly stats: Pick<StatStorage, 'query' | 'latest'>;
  readonly alerts: Pick<Alerts, 'notices'>;
}

/** Limits the sources instead of the views, so that no count or notice can reveal what is outside the scope. */
export function scopedSources({ nodes, stats, alerts }: Sources, scope: ResolvedScope): Sources {
  return {
    nodes: { views: () => scopedNodes(nodes.views(), scope) },
    stats: scopedStats(stats, scope),
    alerts: {
      notices: () =>
        alerts.notices(({ code, subject: { kind, name }, nodes: measuredBy, usedBy = [], notice }) => {
          // Its feature decides who sees it.
          if (notice !== undefined) return false;
          if (kind === 'certificate') {
            const inside = usedBy.flatMap((use) => use.nodes.map((node) => scope.has(node, use.service)));
            // A refusal quotes one of the services.
            return inside.includes(true) && !(code === 'certificate-refused' && inside.includes(false));
          }
          if (kind === 'signing-key')
            return usedBy.every((use) => use.nodes.every((node) => scope.has(node, use.service)));
          if (kind === 'protection') return code === 'under-attack';
          if (kind === 'node') return code === 'node-unhealthy' ? scope.has(name) : scope.touches(name);
          return measuredBy.length === 0
            ? inScope(scope.scope, { service: name })
            : measuredBy.every((node) => scope.has(node, name));
        }),
    },
  };
}
