import { listed, type MetricSource } from '@shoal/common';
import { readServiceMetrics } from '../../observe/host/service-metrics.js';

/** Whether a load balancer's checks of its servers succeed, by host:port. */
export type Backends = Readonly<Record<string, boolean>>;

/** None if the service doesn't report them. */
export async function readBackends(metrics: readonly MetricSource[]): Promise<Backends> {
  const source = metrics.find(({ type }) => type === 'haproxy');
  const values = (source && (await readServiceMetrics(source))) ?? {};
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => {
      const address = /^server\.(.+)\.up$/.exec(name)?.[1];
      return address === undefined ? [] : [[address, value === 1]];
    }),
  );
}

/** The servers that were up, and are down now, or were replaced by a server on the same host that is down. */
export function lostBackends(before: Backends, after: Backends): string[] {
  const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));
  const replacing = Object.keys(after).filter((address) => !after[address] && !(address in before));
  const hosts = new Set(replacing.map(hostOf));
  return Object.keys(before).filter(
    (address) => before[address] && (address in after ? !after[address] : hosts.has(hostOf(address))),
  );
}

/** Why the change fails. `lost`: such servers that still accept connections. */
export function lostWords(lost: readonly string[], after: Backends): string {
  const down = Object.keys(after).filter((address) => !after[address]);
  return `${listed(lost, 3)} passed the load balancer's checks before the change; now ${listed(down, 3)} ${down.length === 1 ? 'fails' : 'fail'} them`;
}
