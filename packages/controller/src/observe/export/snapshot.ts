type Labels = Readonly<Record<string, string>>;

/** A metric with its series, as prom-client's `getMetricsAsJSON` returns it. */
export interface CollectedMetric {
  readonly name: string;
  readonly help: string;
  readonly type: unknown;
  readonly values: readonly {
    readonly labels: Readonly<Partial<Record<string, string | number>>>;
    readonly value: number;
    readonly metricName?: string;
  }[];
}

/** What the series of a metric have in common. */
export interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
}

/** The value of a histogram. */
export interface Buckets {
  /** Upper bounds in rising order, each with the number of values up to it. */
  readonly buckets: (readonly [bound: number, count: number])[];
  sum: number;
  count: number;
}

/** One series. `isEnded`: it no longer exists, and the value is from the previous snapshot. */
export type Series = {
  readonly labels: Labels;
  readonly value: number | Buckets;
  readonly isEnded?: true | undefined;
};

/** All metrics at one time. Times are ms since the epoch. */
export interface Snapshot {
  readonly at: number;
  /** When the counters started at 0. */
  readonly since: number;
  readonly metrics: readonly (Metric & { readonly series: readonly Series[] })[];
}

/** One series at one time. */
export type Point = Series & Pick<Snapshot, 'at' | 'since'> & { readonly metric: Metric };

function textLabels(labels: CollectedMetric['values'][number]['labels']): Labels {
  const texts: Record<string, string> = {};
  // For Prometheus, an empty label is the same as none.
  for (const name in labels) if ((labels[name] ?? '') !== '') texts[name] = String(labels[name]);
  return texts;
}

function keyOf(labels: Labels): string {
  return JSON.stringify(labels);
}

function histogramsOf({ name, values }: CollectedMetric): Series[] {
  const found = new Map<string, { labels: Labels; value: Buckets }>();
  for (const { labels: all, value, metricName } of values) {
    const { le, ...labels } = textLabels(all);
    const key = keyOf(labels);
    const series = found.get(key) ?? { labels, value: { buckets: [], sum: 0, count: 0 } };
    found.set(key, series);
    if (metricName === `${name}_sum`) series.value.sum = value;
    else if (metricName === `${name}_count`) series.value.count = value;
    else if (le !== '+Inf') series.value.buckets.push([Number(le), value]);
  }
  return [...found.values()];
}

function metricOf(collected: CollectedMetric): Snapshot['metrics'][number] {
  const { name, help, type, values } = collected;
  if (type === 'histogram') return { name, help, type, series: histogramsOf(collected) };
  const series = values
    .filter(({ value }) => Number.isFinite(value))
    .map(({ labels, value }) => ({ labels: textLabels(labels), value }));
  return { name, help, type: type === 'counter' ? type : 'gauge', series };
}

/** The collected metrics, and the series of the previous snapshot that have ended. */
export function snapshotOf(
  collected: readonly CollectedMetric[],
  times: Pick<Snapshot, 'at' | 'since'>,
  previous?: Snapshot,
): Snapshot {
  const metrics = new Map(collected.map((one) => [one.name, metricOf(one)]));
  for (const before of previous?.metrics ?? []) {
    const current = metrics.get(before.name)?.series ?? [];
    const present = new Set(current.map(({ labels }) => keyOf(labels)));
    const ended = before.series
      .filter(({ labels, isEnded }) => !isEnded && !present.has(keyOf(labels)))
      .map((series) => ({ ...series, isEnded: true as const }));
    if (ended.length > 0) metrics.set(before.name, { ...before, series: [...current, ...ended] });
  }
  return { ...times, metrics: [...metrics.values()] };
}

/** All series of a snapshot. */
export function pointsOf({ at, since, metrics }: Snapshot): Point[] {
  return metrics.flatMap(({ series, ...metric }) =>
    series.map(({ labels, value, isEnded }) => ({ labels, value, isEnded, metric, at, since })),
  );
}
