import type { Notice } from '@shoal/common';
import { Counter, Gauge, type Metric, Registry } from 'prom-client';

/** One series. `metricName`: for the parts of a histogram. */
export interface MetricSeries {
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
  readonly metricName?: string;
}

/** Labels and a value; undefined: there is no such series. */
type Series = readonly [MetricSeries['labels'], number | boolean | undefined];

/** A metric with its series, in the shape of prom-client's `getMetricsAsJSON`. */
export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly values: readonly MetricSeries[];
}

/**
 * Adds a metric whose series are kept elsewhere. prom-client's own classes would check and copy each series at each
 * scrape, and can't set a histogram's buckets.
 */
export function addFamily(
  registry: Registry,
  family: Omit<MetricFamily, 'values'>,
  read: () => MetricFamily['values'],
): void {
  const metric = { ...family, get: async (): Promise<MetricFamily> => ({ ...family, values: read() }) };
  // A registry reads only the name and `get`.
  registry.registerMetric(metric as unknown as Metric);
}

/** These metrics in Prometheus' text format. */
export function metricsText(families: readonly MetricFamily[]): Promise<string> {
  const registry = new Registry();
  for (const family of families) addFamily(registry, family, () => family.values);
  return registry.metrics();
}

/** Adds a gauge that is read when metrics are collected. */
export function addGauge(
  registry: Registry,
  name: string,
  help: string,
  read: () => number | Promise<number>,
): void {
  new Gauge({
    name,
    help,
    registers: [registry],
    async collect() {
      this.set(await read());
    },
  });
}

/**
 * Adds a metric with labels, which is read when metrics are collected. Series that `read` no longer returns are
 * removed, and those with the same labels are added up. It is a counter if its name ends in `_total`.
 */
export function addSeries(
  registry: Registry,
  name: string,
  help: string,
  labelNames: readonly string[],
  read: () => readonly Series[] | Promise<readonly Series[]>,
): void {
  const options = {
    name,
    help,
    labelNames,
    registers: [registry],
    async collect(this: Counter | Gauge) {
      const series = await read();
      this.reset();
      for (const [labels, value] of series) if (value !== undefined) this.inc(labels, Number(value));
    },
  };
  if (name.endsWith('_total')) new Counter(options);
  else new Gauge(options);
}

/** Adds a counter whose value is kept elsewhere. */
export function addTotal(registry: Registry, name: string, help: string, read: () => number): void {
  new Counter({
    name,
    help,
    registers: [registry],
    collect() {
      this.reset();
      this.inc(read());
    },
  });
}

/** Adds a gauge that counts the notices with these codes. */
export function addNoticeCount(
  registry: Registry,
  name: string,
  help: string,
  codes: RegExp,
  notices: () => readonly Notice[] | Promise<readonly Notice[]>,
): void {
  addGauge(registry, name, help, async () => (await notices()).filter(({ code }) => codes.test(code)).length);
}
