import { type ContainerMetric, containerMetric } from '@shoal/common';
import { type Clock, systemClock } from '../../host/clock.js';
import { type RunCommand, runCommand } from '../../host/command.js';
import type { MetricValues } from '../host/host-sampler.js';
import type { ObservedService } from '../model/observed-service.js';
import { readContainerCgroup, readHostOomKills } from './container-cgroup.js';
import { type ContainerCounters, containerValues, countContainer } from './container-counters.js';
import { FatalOomKills } from './fatal-oom-kills.js';

/** What the sampler reads from. */
export interface ContainerSources {
  /** Where these file systems are mounted. */
  readonly cgroups: string;
  readonly proc: string;
  readonly run: RunCommand;
  readonly clock: Pick<Clock, 'now' | 'elapsed'>;
}

const thisHost: ContainerSources = {
  cgroups: '/sys/fs/cgroup',
  proc: '/proc',
  run: runCommand,
  clock: systemClock,
};

interface Sample {
  readonly at: number;
  readonly elapsed: number;
  readonly hostKills: number;
  /** By unit. */
  readonly counters: ReadonlyMap<string, ContainerCounters>;
}

/** Measures the services' containers. Rates refer to the previous sample, so the first one has none. */
export class ContainerSampler {
  readonly #sources: ContainerSources;
  readonly #fatal: FatalOomKills;
  #before: Sample | undefined;

  constructor(sources: ContainerSources = thisHost) {
    this.#sources = sources;
    this.#fatal = new FatalOomKills(sources.run);
  }

  /** Takes a sample. Reads nothing if no service has a container. */
  async sample(
    services: readonly Pick<ObservedService, 'service' | 'containerUnit'>[],
  ): Promise<MetricValues> {
    const units = services.flatMap(({ containerUnit }) => containerUnit ?? []);
    const before = this.#before;
    const now = units.length === 0 ? undefined : await this.#read(units, before);
    this.#before = now;
    const values: MetricValues = {};
    for (const { service, containerUnit = '' } of services) {
      const after = now?.counters.get(containerUnit);
      if (now === undefined || after === undefined) continue;
      const seconds = (now.elapsed - (before ?? now).elapsed) / 1000;
      for (const [name, value] of Object.entries(
        containerValues(before?.counters.get(containerUnit), after, seconds),
      ))
        if (value !== undefined) values[containerMetric(service, name as ContainerMetric)] = value;
    }
    return values;
  }

  async #read(units: readonly string[], before: Sample | undefined): Promise<Sample> {
    const { cgroups, proc, clock } = this.#sources;
    const host = { at: clock.now(), elapsed: clock.elapsed(), hostKills: readHostOomKills(proc) };
    const counters = new Map<string, ContainerCounters>();
    let counted = 0;
    for (const unit of units) {
      const earlier = before?.counters.get(unit);
      const next = countContainer(earlier, readContainerCgroup(cgroups, unit));
      counters.set(unit, next);
      counted += next.oomKills - (earlier?.oomKills ?? 0);
    }
    if (before !== undefined)
      this.#fatal.expect(host.hostKills - before.hostKills - counted, before.at, host.at);
    for (const unit of await this.#fatal.take(units, host.at)) {
      const killed = counters.get(unit);
      if (killed !== undefined) counters.set(unit, { ...killed, oomKills: killed.oomKills + 1 });
    }
    return { ...host, counters };
  }
}
