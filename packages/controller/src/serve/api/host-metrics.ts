import type { Registry } from 'prom-client';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import type { HostCondition } from '../../fleet/nodes/host-reports.js';

/** Adds clock, disk and UDP of the controller's host and of each connected node. */
export function addHostMetrics(registry: Registry, hosts: () => readonly HostCondition[]): void {
  const add = (name: string, help: string, read: (host: HostCondition) => number | undefined): void =>
    addSeries(registry, name, help, ['host'], () => hosts().map((host) => [{ host: host.name }, read(host)]));
  add('shoal_clock_offset_seconds', "How far a host's clock is ahead of the controller's.", ({ aheadMs }) =>
    aheadMs === undefined ? undefined : Math.round(aheadMs) / 1000,
  );
  add(
    'shoal_udp_blocked_members',
    'Gossip members that answer a host over TCP, but not over UDP.',
    ({ tcpOnly }) => tcpOnly.length,
  );
  add('shoal_data_free_bytes', "Free space for a host's data directory.", ({ disk }) => disk?.freeBytes);
}
