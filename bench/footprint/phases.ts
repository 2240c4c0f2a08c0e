import { setTimeout as delay } from 'node:timers/promises';
import type { LoadResult } from '../../test/lab/cluster/busy-gateway.js';
import type { Cluster } from '../../test/lab/cluster/cluster.js';
import { runBusyLoad } from '../shared/lab-modules.js';
import {
  cpuMeter,
  type Gateway,
  gatewaysOf,
  isPacked,
  memoryMeter,
  received,
  unwrittenLines,
} from './meters.js';

const timeoutMs = 180_000;

/** One run of wrk, until the controller has all its lines. Lists have a value for each gateway. */
export interface Phase extends LoadResult {
  /** Processor times, µs. */
  readonly serviceUs: readonly number[];
  readonly agentUs: readonly number[];
  readonly agentMb: readonly number[];
  /** See `unwrittenLines`. */
  readonly unwritten: number;
  /** Lines that weren't stored when wrk ended, and how long they took. */
  readonly lagLines: number;
  readonly lagSeconds: number;
}

/** A phase, until its lines are also packed. */
export interface PackedPhase extends Phase {
  readonly controllerUs: number;
  /** From the last line's arrival. The controller is idle for most of that time. */
  readonly packingSeconds: number;
}

/** `rate`: requests a second; undefined: as many as are answered. */
export interface Load {
  readonly seconds: number;
  readonly rate: number | undefined;
}

/** Runs loads one after the other. */
export class Phases {
  /** All runs of wrk so far. */
  readonly results: LoadResult[] = [];
  readonly #cluster: Cluster;
  readonly #gateways: readonly Gateway[];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#gateways = gatewaysOf(cluster);
  }

  /** Paused agents continue when wrk ends, and send their backlog within this phase. */
  async untilStored({ seconds, rate }: Load, agents: 'running' | 'paused' = 'running'): Promise<Phase> {
    const before = await received(this.#cluster);
    const unwrittenBefore = await unwrittenLines(this.#cluster);
    const memory = await Promise.all(this.#gateways.map(({ host }) => memoryMeter(host, 'shoal-agent')));
    const agentCpu = this.#gateways.map(({ host }) => cpuMeter(host, 'shoal-agent'));
    const serviceCpu = this.#gateways.map(({ host, program }) => cpuMeter(host, program));
    if (agents === 'paused') await this.#signalAgents('STOP');
    const result = await runBusyLoad(this.#cluster, seconds, rate);
    const serviceUs = serviceCpu.map((read) => read());
    if (agents === 'paused') await this.#signalAgents('CONT');
    this.results.push(result);
    const unwritten = (await unwrittenLines(this.#cluster)) - unwrittenBefore;
    const lag = await this.#waitForLines(before.lines + this.#gateways.length * result.requests - unwritten);
    const agentUs = agentCpu.map((read) => read());
    return { ...result, ...lag, unwritten, serviceUs, agentUs, agentMb: memory.map((read) => read()) };
  }

  /** Like `untilStored`, but leaves no work for the next phase. */
  async untilPacked(load: Load, agents: 'running' | 'paused' = 'running'): Promise<PackedPhase> {
    const controllerCpu = cpuMeter(this.#cluster.controller, 'shoal-controller');
    const phase = await this.untilStored(load, agents);
    const storedAt = performance.now();
    await this.#cluster.lab.waitFor(() => isPacked(this.#cluster), { what: 'packed logs', timeoutMs });
    return { ...phase, controllerUs: controllerCpu(), packingSeconds: (performance.now() - storedAt) / 1000 };
  }

  async #waitForLines(expected: number): Promise<Pick<Phase, 'lagLines' | 'lagSeconds'>> {
    const start = performance.now();
    const countMissing = async (): Promise<number> => expected - (await received(this.#cluster)).lines;
    const lagLines = Math.max(0, await countMissing());
    for (let missing = lagLines; missing > 0; missing = await countMissing()) {
      const waitedMs = performance.now() - start;
      if (waitedMs > timeoutMs) throw new Error(`${missing} lines didn't reach the controller`);
      // Each question costs the controller processor time.
      await delay(500 + waitedMs / 10);
    }
    return { lagLines, lagSeconds: (performance.now() - start) / 1000 };
  }

  async #signalAgents(signal: 'STOP' | 'CONT'): Promise<void> {
    await Promise.all(this.#gateways.map(({ host }) => host.exec(`systemctl kill -s ${signal} shoal-agent`)));
  }
}
