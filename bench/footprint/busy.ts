import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from '../../test/lab/cluster/cluster.js';
import type { BenchOptions } from '../shared/arguments.js';
import { createBusyGateway, ensureLogPeersLayers, prepareLab } from '../shared/lab-modules.js';
import type { Figure, Measurement } from '../shared/report.js';
import { costFigures, effectFigures, peerFigures, type Series, totalFigures } from './figures.js';
import { cpuMeter, gatewaysOf, received, unwrittenLines } from './meters.js';
import { measurePeers, receiverName, startPeers } from './peers.js';
import { type Load, type PackedPhase, Phases } from './phases.js';
import { profile } from './profiles.js';

const moderateRate = 500;
/** Agents send their counts, and the controller maintains its files, this often. */
const roundSeconds = 10;

type RepeatedLoad = Load & { readonly rounds: number };
type Results = Pick<Measurement, 'figures' | 'versions'>;

const nameOf = ({ rate }: Load): string => (rate === undefined ? 'full load' : `${rate}/s`);

/** The processor time and memory that Shoal needs beside HAProxy and nginx under load, and what clients notice. */
export async function busy(options: BenchOptions): Promise<Measurement> {
  const { seconds = 15, trials = 2, packages, 'cpu-prof': profiles, progress } = options;
  if (packages !== undefined) process.env['SHOAL_LAB_PACKAGES'] = resolve(packages);
  await prepareLab(progress);
  const peers = await ensureLogPeersLayers();
  progress('a controller, HAProxy and nginx ...');
  const layers = { lb: peers, web: peers, [receiverName]: peers };
  const cluster = await createBusyGateway({ spares: [receiverName], layers });
  try {
    const loads = [
      { rate: undefined, seconds, rounds: trials },
      // Longer, so that each phase has enough lines to be packed.
      { rate: moderateRate, seconds: 2 * seconds, rounds: Math.ceil(trials / 2) },
    ];
    const { figures, versions } =
      profiles === undefined
        ? await measure(cluster, loads, progress)
        : await measureProfiled(cluster, seconds, profiles);
    const output = async (command: string): Promise<string> =>
      (await cluster.controller.exec(command)).stdout.trim();
    return {
      versions: {
        shoal: await output('shoal --version'),
        'packaged Node': await output('/usr/lib/shoal/node --version'),
        ...versions,
      },
      setup: {
        packages: packages ?? 'this checkout',
        'a phase at full load (s)': seconds,
        ...(profiles === undefined ? { rounds: trials, µs: 'processor time for a request' } : { profiles }),
      },
      figures,
    };
  } finally {
    await cluster.destroy();
  }
}

async function measure(
  cluster: Cluster,
  loads: readonly RepeatedLoad[],
  progress: BenchOptions['progress'],
): Promise<Results> {
  const phases = new Phases(cluster);
  const gateways = gatewaysOf(cluster);
  const start = await received(cluster);
  progress('warming up ...');
  await phases.untilPacked({ seconds: 3, rate: undefined });
  const measured: [Load, Series][] = [];
  for (const load of loads) measured.push([load, await alternate(phases, load, progress)]);

  // The peers start only now, because they take processor time from the services.
  progress('beside mtail and rsyslog ...');
  const versions = await startPeers(cluster);
  const idleUs = await idleCost(cluster);
  const figures: Figure[] = [];
  for (const [load, series] of measured) {
    const peers = await measurePeers(cluster, () => phases.untilStored(load));
    const all = [
      ...costFigures(series, gateways, idleUs),
      ...effectFigures(series),
      ...peerFigures(peers, gateways),
    ];
    figures.push(...all.map((figure) => ({ ...figure, name: `${nameOf(load)}: ${figure.name}` })));
  }

  await delay(1.2 * roundSeconds * 1000);
  const end = await received(cluster);
  const requests = end.requests.map((count, index) => count - (start.requests[index] ?? 0));
  figures.push(
    ...totalFigures(
      phases.results,
      { lines: end.lines - start.lines, requests },
      await unwrittenLines(cluster),
    ),
  );
  return { figures, versions };
}

/** Phases take turns, so that a change in the machine's speed affects both kinds. */
async function alternate(
  phases: Phases,
  load: RepeatedLoad,
  progress: BenchOptions['progress'],
): Promise<Series> {
  const series: Record<keyof Series, PackedPhase[]> = { running: [], paused: [] };
  for (let round = 0; round < load.rounds; round++) {
    for (const agents of ['paused', 'running'] as const) {
      const phase = await phases.untilPacked(load, agents);
      series[agents].push(phase);
      const rate = Math.round(phase.requests / phase.seconds);
      progress(`${nameOf(load)}, agents ${agents}: ${rate} requests/s, p99 ${phase.p99Ms.toFixed(1)} ms`);
    }
  }
  return series;
}

/** The controller's processor time in a second without load, µs. */
async function idleCost({ controller }: Cluster): Promise<number> {
  const used = cpuMeter(controller, 'shoal-controller');
  await delay(roundSeconds * 1000);
  return used() / roundSeconds;
}

/** Reports no processor times, because the profiler adds to them. */
async function measureProfiled(cluster: Cluster, seconds: number, directory: string): Promise<Results> {
  const phases = new Phases(cluster);
  const { requests } = await profile(cluster, directory, () =>
    phases.untilPacked({ seconds, rate: undefined }),
  );
  return { figures: [{ name: 'requests in the profiles', value: requests, unit: '' }], versions: {} };
}
