import type { BenchOptions } from '../shared/arguments.js';
import type { Figure, Measurement } from '../shared/report.js';
import { median } from '../shared/report.js';
import type { Failure, PeerComparison } from './comparison.js';
import { runIsolated } from './isolation.js';
import { compared, gossipInput, installedSerf } from './options.js';
import type { Pair } from './setup.js';

const mebibyte = 1024 * 1024;
type Result = Pair<PeerComparison> & { readonly bareNodeBytes: number };

/** Members of our gossip beside as many real serf agents in the same run: how soon a failure is known, and what idleness costs. */
export async function gossip(options: BenchOptions): Promise<Measurement> {
  const input = gossipInput(options, 60);
  const serf = installedSerf();
  const result = await runIsolated<Result>('./worker.js', { kind: 'comparison', ...input });
  return {
    versions: { serf },
    setup: {
      'members of each': input.nodes,
      settings: input.profile,
      encrypted: String(input.encrypted),
      'trials of each failure': input.trials,
      'idle for (s)': input.seconds,
      seed: input.seed,
    },
    figures: [
      ...detectionFigures(result, 'crash', 'kill -9'),
      ...detectionFigures(result, 'freeze', 'SIGSTOP'),
      compared('members called dead wrongly', '', result, (peer) => peer.falseDeaths, 1),
      ...idleFigures(result),
      { name: 'bare Node, resident', value: result.bareNodeBytes / mebibyte, unit: 'MiB' },
    ],
  };
}

function detectionFigures(result: Result, failure: Failure, how: string): Figure[] {
  const figure = (name: string, of: (peer: PeerComparison) => number, aim?: number): Figure =>
    compared(`${how}: ${name}`, 's', result, of, aim);
  const all = (peer: PeerComparison, key: 'suspected' | 'first' | 'last'): number[] =>
    peer.detections[failure].map((detection) => detection[key]);
  return [
    figure('first suspected, median', (peer) => median(all(peer, 'suspected'))),
    figure('dead for the first, median', (peer) => median(all(peer, 'first'))),
    figure('dead for all, median', (peer) => median(all(peer, 'last')), 0.5),
    figure('dead for all, worst', (peer) => Math.max(...all(peer, 'last'))),
  ];
}

function idleFigures(result: Result): Figure[] {
  const figure = (name: string, unit: string, of: (peer: PeerComparison) => number, aim?: number): Figure =>
    compared(`idle: ${name}`, unit, result, of, aim);
  return [
    figure('traffic', 'B/s', ({ idle }) => idle.udpBytesPerSecond + idle.tcpBytesPerSecond, 1),
    figure('of it UDP', 'B/s', ({ idle }) => idle.udpBytesPerSecond),
    figure('of it TCP', 'B/s', ({ idle }) => idle.tcpBytesPerSecond),
    figure('packets', '/s', ({ idle }) => idle.packetsPerSecond),
    figure('processor', '% of a core', ({ idle }) => idle.cpu * 100),
    figure('resident', 'MiB', ({ idle }) => idle.residentBytes / mebibyte),
  ];
}
