import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '../../test/lab/cluster/cluster.js';
import type { Host } from '../../test/lab/machine/host.js';

const controllerData = '/var/lib/shoal/controller';
/** The controller leaves smaller segments open. */
const packedFromBytes = 512 * 1024;

/** A node of the busy gateway, its service, and that service's program and unit. */
export interface Gateway {
  readonly host: Host;
  readonly service: string;
  readonly program: string;
}

/** The load balancer, then the web server. */
export function gatewaysOf({ lab }: Cluster): Gateway[] {
  return [
    { host: lab.host('lb'), service: 'edge', program: 'haproxy' },
    { host: lab.host('web'), service: 'shop', program: 'nginx' },
  ];
}

export function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0);
}

function numberIn(file: string, key: string): number {
  const found = new RegExp(`^${key}:?\\s+(\\d+)`, 'm').exec(readFileSync(file, 'utf8'));
  if (found === null) throw new Error(`${file} has no ${key}`);
  return Number(found[1]);
}

/** Returns a function that gives a unit's processor time from now on, with all its threads and children, in µs. */
export function cpuMeter(host: Host, unit: string): () => number {
  const cgroups = `${host.root}/sys/fs/cgroup`;
  const hierarchy = existsSync(`${cgroups}/unified`) ? `${cgroups}/unified` : cgroups;
  const read = (): number => numberIn(`${hierarchy}/system.slice/${unit}.service/cpu.stat`, 'usage_usec');
  const start = read();
  return () => read() - start;
}

/** Returns a function that gives the highest RSS of a unit's main process from now on, in MB. */
export async function memoryMeter(host: Host, unit: string): Promise<() => number> {
  const directory = `${host.root}/proc/${await host.mainPid(unit)}`;
  // Resets the high-water mark, see proc(5).
  writeFileSync(`${directory}/clear_refs`, '5');
  return () => (numberIn(`${directory}/status`, 'VmHWM') * 1024) / 1e6;
}

/** The sum of a metric's series in Prometheus's text format; with `label`, of those that have it. */
export function metricSum(text: string, name: string, label = ''): number {
  const series = text.split('\n').filter((line) => line.split(/[{ ]/)[0] === name && line.includes(label));
  return sum(series.map((line) => Number(line.slice(line.lastIndexOf(' ')))));
}

/** What the controller has received since its start: lines of all logs, and the requests of each gateway. */
export async function received(cluster: Cluster): Promise<{ lines: number; requests: number[] }> {
  const { controller } = cluster;
  const token = readFileSync(`${controller.root}${controllerData}/metrics-token`, 'utf8').trim();
  const input = `Authorization: Bearer ${token}`;
  const { stdout } = await controller.exec('curl -fsS -H @- localhost:9897/metrics', { input });
  return {
    lines: metricSum(stdout, 'shoal_log_lines_total'),
    requests: gatewaysOf(cluster).map(({ service }) =>
      metricSum(stdout, 'shoal_traffic_requests_total', `service="${service}"`),
    ),
  };
}

/** The lines that HAProxy didn't write, because another of its threads was writing for too long. */
export async function unwrittenLines({ lab }: Cluster): Promise<number> {
  const ask = "echo '@1 show info' | socat -t 5 - /run/haproxy-master.sock | grep ^DroppedLogs";
  return Number((await lab.host('lb').exec(ask)).stdout.split(':')[1]);
}

/** Whether the controller has no segment of logs left to pack. */
export function isPacked({ controller }: Cluster): boolean {
  const logs = `${controller.root}${controllerData}/logs`;
  return readdirSync(logs, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.seg'))
    .every((name) => (statSync(join(logs, name), { throwIfNoEntry: false })?.size ?? 0) < packedFromBytes);
}
