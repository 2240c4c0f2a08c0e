import type { LatestSample, NodeView } from '@shoal/common';
import type { JSX } from 'preact';
import { formatBytes, formatPercent } from '../data/lib/format.js';
import type { Column } from '../ui/table.js';

type Values = LatestSample['values'];

interface Usage {
  /** 0 to 1. */
  readonly share: number;
  readonly details?: string;
}

/** The use of processor, memory and the fullest disk. Offline nodes have no current values. */
export function usageColumns(samples: readonly LatestSample[]): Column<NodeView>[] {
  const byNode = new Map(samples.map(({ node, values }) => [node, values]));
  const column = (heading: string, measure: (values: Values) => Usage | undefined): Column<NodeView> => ({
    heading,
    kind: 'number',
    cell: ({ name, connected }) => <Share usage={connected ? measure(byNode.get(name) ?? {}) : undefined} />,
  });
  return [
    column('CPU', ({ 'cpu.used': share }) => (share === undefined ? undefined : { share })),
    column('Memory', (values) => space(values, 'memory')),
    column('Disk', fullestDisk),
  ];
}

function space(values: Values, prefix: string, where = ''): Usage | undefined {
  const [used, total] = [values[`${prefix}.used_bytes`], values[`${prefix}.total_bytes`]];
  if (used === undefined || !total) return undefined;
  return { share: used / total, details: `${formatBytes(used)} of ${formatBytes(total)}${where}` };
}

function fullestDisk(values: Values): Usage | undefined {
  return Object.keys(values)
    .flatMap((name) => /^disk\.(.+)\.total_bytes$/.exec(name)?.[1] ?? [])
    .flatMap((mount) => space(values, `disk.${mount}`, ` on ${mount}`) ?? [])
    .sort((a, b) => b.share - a.share)[0];
}

function Share({ usage }: { usage: Usage | undefined }): JSX.Element {
  if (usage === undefined) return <span class="muted">–</span>;
  return <span title={usage.details}>{formatPercent(usage.share)}</span>;
}
