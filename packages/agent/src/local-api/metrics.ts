import type { ServerResponse } from 'node:http';

/** The agent's current figures. Names are without the prefix `shoal_agent_`. */
export interface MetricsSnapshot {
  /** Help text and value by name; totals since the start. */
  readonly counters: Readonly<Record<string, readonly [help: string, value: number]>>;
  readonly gauges: Readonly<Record<string, readonly [help: string, value: number]>>;
  /** The newest sample of host and services, with the names in docs/reference/metrics.md. */
  readonly sample: Readonly<Record<string, number>>;
}

/** Answers in the Prometheus text format. prom-client isn't loaded before the first request. */
export function answerMetrics(snapshot: MetricsSnapshot, response: ServerResponse): void {
  renderMetrics(snapshot).then(
    ({ type, text }) => response.writeHead(200, { 'content-type': type }).end(text),
    () => response.writeHead(500).end(),
  );
}

async function renderMetrics(snapshot: MetricsSnapshot): Promise<{ type: string; text: string }> {
  const { Counter, Gauge, Registry } = await import('prom-client');
  const registers = [new Registry()];
  for (const [name, [help, value]] of Object.entries(snapshot.counters)) {
    new Counter({ name: `shoal_agent_${name}`, help, registers }).inc(value);
  }
  for (const [name, [help, value]] of Object.entries(snapshot.gauges)) {
    new Gauge({ name: `shoal_agent_${name}`, help, registers }).set(value);
  }
  const sample = new Gauge({
    name: 'shoal_agent_sample',
    help: 'Newest sample of host and services, by metric name (docs/reference/metrics.md)',
    labelNames: ['metric'],
    registers,
  });
  for (const [metric, value] of Object.entries(snapshot.sample)) sample.set({ metric }, value);
  const [registry] = registers;
  return { type: registry?.contentType ?? 'text/plain', text: (await registry?.metrics()) ?? '' };
}
