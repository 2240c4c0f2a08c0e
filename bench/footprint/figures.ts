import type { LoadResult } from '../../test/lab/cluster/busy-gateway.js';
import { connections } from '../shared/lab-modules.js';
import { type Figure, median } from '../shared/report.js';
import { type Gateway, sum } from './meters.js';
import type { PeerPhase } from './peers.js';
import type { PackedPhase, Phase } from './phases.js';

/** All phases with one load. */
export interface Series {
  readonly running: readonly PackedPhase[];
  readonly paused: readonly Phase[];
}

type Target = Pick<Figure, 'aim' | 'least'>;

/** A figure, and below it its ratio to `other`. */
function compared(figure: Figure, to: string, other: number, target: Target): Figure[] {
  const name = `  ÷ ${to} (${other.toFixed(1)} ${figure.unit})`;
  return [figure, { name, value: figure.value / other, unit: '', ...target }];
}

function perRequest<P extends Phase>(phases: readonly P[], of: (phase: P) => number | undefined): number {
  return sum(phases.map((phase) => of(phase) ?? Number.NaN)) / sum(phases.map(({ requests }) => requests));
}

/** Processor times for a request. `idleUs`: what an idle controller uses in a second. */
export function costFigures({ running }: Series, gateways: readonly Gateway[], idleUs: number): Figure[] {
  const agents = gateways.flatMap(({ program }, index) => {
    const value = perRequest(running, ({ agentUs }) => agentUs[index]);
    const service = perRequest(running, ({ serviceUs }) => serviceUs[index]);
    return compared({ name: `agent of ${program}`, value, unit: 'µs' }, program, service, { aim: 0.2 });
  });
  const whole = perRequest(running, ({ controllerUs }) => controllerUs);
  const idle = perRequest(running, ({ packingSeconds }) => packingSeconds * idleUs);
  const services = perRequest(running, ({ serviceUs }) => sum(serviceUs));
  const controller = { name: 'controller', value: whole - idle, unit: 'µs' };
  return [
    ...agents,
    ...compared(controller, 'both services', services, { aim: 0.08 }),
    { name: '  with its idling until all is packed', value: whole, unit: 'µs' },
  ];
}

/** What clients notice, the agents' memory, and their lag. */
export function effectFigures({ running, paused }: Series): Figure[] {
  const rate = (phases: readonly Phase[]): number => median(phases.map((one) => one.requests / one.seconds));
  const p99 = (phases: readonly Phase[]): number => median(phases.map(({ p99Ms }) => p99Ms));
  const memory = (phases: readonly Phase[]): number => Math.max(...phases.flatMap(({ agentMb }) => agentMb));
  const most = (key: 'lagLines' | 'lagSeconds'): number => Math.max(...running.map((phase) => phase[key]));
  const to = 'with paused agents';
  return [
    ...compared({ name: 'requests', value: rate(running), unit: '/s' }, to, rate(paused), { least: 0.8 }),
    ...compared({ name: "clients' p99", value: p99(running), unit: 'ms' }, to, p99(paused), { aim: 1.3 }),
    { name: "an agent's highest memory (RSS)", value: memory(running), unit: 'MB', aim: 160 },
    { name: '  while it catches up after a pause', value: memory(paused), unit: 'MB' },
    { name: 'largest lag at the end', value: most('lagLines'), unit: 'lines' },
    { name: '  stored within', value: most('lagSeconds'), unit: 's' },
  ];
}

/** Processor times for the same lines. */
export function peerFigures(phase: PeerPhase, gateways: readonly Gateway[]): Figure[] {
  return gateways.flatMap(({ program }, index) => {
    const cost = (key: 'agentUs' | 'mtailUs' | 'rsyslogUs'): number =>
      perRequest([phase], (one) => one[key][index]);
    const agent = { name: `agent of ${program} beside the peers`, value: cost('agentUs'), unit: 'µs' };
    return [
      ...compared(agent, 'mtail and rsyslog', cost('mtailUs') + cost('rsyslogUs'), { aim: 1 }),
      { name: '  mtail', value: cost('mtailUs'), unit: 'µs' },
      { name: '  rsyslog', value: cost('rsyslogUs'), unit: 'µs' },
    ];
  });
}

/** Compares what the controller received with what wrk sent. */
export function totalFigures(
  results: readonly LoadResult[],
  received: { readonly lines: number; readonly requests: readonly number[] },
  unwritten: number,
): Figure[] {
  const answered = sum(results.map(({ requests }) => requests));
  return [
    { name: 'requests that wrk counted', value: answered },
    { name: '  failed', value: sum(results.map(({ failed }) => failed)), aim: 0 },
    { name: '  not logged by HAProxy', value: unwritten },
    {
      name: '  logged, but not counted by Shoal',
      value: Math.max(0, answered - unwritten - Math.min(...received.requests)),
      aim: 0,
    },
    {
      name: '  only counted by Shoal: open when wrk ended',
      value: Math.max(...received.requests) - answered,
      aim: connections * results.length,
    },
    { name: 'lines stored', value: received.lines, least: sum(received.requests) },
    { name: '  beyond the counted requests: other logs', value: received.lines - sum(received.requests) },
  ].map((figure) => ({ ...figure, unit: '' }));
}
