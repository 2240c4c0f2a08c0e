/** A figure about a server behind a load balancer; see docs/reference/metrics.md. */
export interface ServerMetric {
  /** The load balancer's service. */
  readonly service: string;
  /** host:port */
  readonly address: string;
  readonly what: 'connections' | 'draining' | 'up';
}

const pattern = /^service\.([^.]+)\.server\.(.+)\.(up|draining|connections)$/;

/** Undefined if the metric is about something else. */
export function serverMetric(metric: string): ServerMetric | undefined {
  const [, service, address, what] = pattern.exec(metric) ?? [];
  if (service === undefined || address === undefined) return undefined;
  return { service, address, what: what as ServerMetric['what'] };
}
