import type { Figure } from '../shared/report.js';
import type { Floor } from './measure-floor.js';
import type { MeasuredShoal } from './measure-shoal.js';
import { type Measured, percentile } from './measured.js';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/** The figures of one size. Most aims are for 1,000 nodes. */
export function figuresOf(nodes: number, shoal: MeasuredShoal, etcd: Measured, floor: Floor): Figure[] {
  const aim = (value: number, size = 1000): Pick<Figure, 'aim'> => (nodes === size ? { aim: value } : {});
  const compared = (name: string, unit: string, of: (measured: Measured) => number): Figure =>
    beside(name, unit, of(shoal), of(etcd));
  const times = (what: string, values: readonly number[], p99: number): Figure[] => [
    beside(`${what}, p50`, 'ms', percentile(values, 0.5), percentile(etcd.arrived, 0.5)),
    {
      ...beside(`${what}, p99`, 'ms', percentile(values, 0.99), percentile(etcd.arrived, 0.99)),
      ...aim(p99),
    },
  ];
  const perNode = (seconds: number): number => (seconds * 1e6) / nodes;
  const figures: Figure[] = [
    ...times('commit until verified on a node', shoal.arrived, 500),
    ...times('commit until acknowledged and stored', shoal.acknowledged, 1000),
    {
      name: 'commit until the rollout has succeeded, p50',
      value: percentile(shoal.succeeded, 0.5),
      unit: 'ms',
    },
    { name: 'the same, max', value: percentile(shoal.succeeded, 1), unit: 'ms' },
    { name: 'whole manifests sent after the first', value: shoal.wholePushes, unit: '', aim: 0 },
    compared('bytes that a node reads per commit', 'B', (m) => m.bytesPerNode),
    { ...compared('processor time per commit', 'ms', (m) => m.cpuSecondsPerCommit * 1000), ...aim(250) },
    compared('processor time per commit and node', 'µs', (m) => perNode(m.cpuSecondsPerCommit)),
    beside(
      'the same for a bare gRPC server',
      'µs',
      perNode(floor.cpuSeconds),
      perNode(etcd.cpuSecondsPerCommit),
    ),
    beside(
      'with a signature for each node',
      'µs',
      perNode(floor.signingCpuSeconds),
      perNode(etcd.cpuSecondsPerCommit),
    ),
    ...[...shoal.beside].map(([others, seconds]) => ({
      name: `processor time per commit beside ${others} other services`,
      value: seconds * 1000,
      unit: 'ms',
    })),
    compared('processor time per commit, all clients', 'ms', (m) => m.clientCpuSecondsPerCommit * 1000),
    { ...compared('memory per link (RSS)', 'KiB', (m) => m.residentPerConnection / kibibyte), ...aim(60) },
    compared('memory after the commits (RSS)', 'MiB', (m) => m.residentBytes / mebibyte),
    { name: 'highest memory (RSS)', value: shoal.peakBytes / 1e6, unit: 'MB', ...aim(1500, 10_000) },
    ...otherWork(nodes, shoal),
  ];
  return figures.map((figure) => ({ ...figure, name: `${nodes} nodes: ${figure.name}` }));
}

function beside(name: string, unit: string, ours: number, theirs: number): Figure {
  return { name, value: ours, unit, ratio: { to: 'etcd', value: ours / theirs, peer: theirs } };
}

function otherWork(nodes: number, { joining, idle, samplesConfirmed, questions }: MeasuredShoal): Figure[] {
  return [
    {
      name: 'processor time to enroll and connect a node',
      value: (joining.cpuSeconds * 1000) / nodes,
      unit: 'ms',
    },
    {
      name: 'idle, with reports and metrics',
      value: (idle.cpuSeconds * 100) / idle.seconds,
      unit: '% of a core',
      ...(nodes === 10_000 && { aim: 30 }),
    },
    { name: 'samples of metrics stored meanwhile', value: samplesConfirmed / idle.seconds, unit: '/s' },
    ...[...questions].map(([name, seconds]) => ({ name, value: seconds * 1000, unit: 'ms' })),
  ];
}
