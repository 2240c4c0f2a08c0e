import type { MetricSource } from '@shoal/common';
import { parseIdleConnections } from './haproxy-servers.js';
import { fetchText } from './service-metrics.js';

const timeoutMs = 1500;
/** The page has all unused places of all pools too. */
const maxBytes = 8 * 1024 * 1024;

/** How many idle connections these load balancers keep to these servers (host:port). Undefined: unknown. */
export async function idleConnections(
  balancers: readonly { readonly metrics: readonly MetricSource[] }[],
  servers: readonly string[],
): Promise<number | undefined> {
  if (balancers.length === 0 || servers.length === 0) return undefined;
  let sum = 0;
  for (const { metrics } of balancers) {
    // nginx closes them after a second, or in the reload that begins a drain or a hold.
    if (metrics.some(({ type }) => type === 'nginx-stub-status')) continue;
    const url = metrics.find(({ type }) => type === 'haproxy')?.url.replace(';no-maint', '');
    const page = url === undefined ? '' : await fetchText(url, timeoutMs, maxBytes).catch(() => '');
    const count = parseIdleConnections(page, servers);
    if (count === undefined) return undefined;
    sum += count;
  }
  return sum;
}
