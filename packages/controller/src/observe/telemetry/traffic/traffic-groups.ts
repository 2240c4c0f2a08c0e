import { getOrAdd, type TrafficGroup, type TrafficPoint } from '@shoal/common';
import { TimeSlicer } from '../time-slicer.js';
import { CountTable } from './count-table.js';
import { type Counts, figuresOf, type ReadCounts } from './counts.js';
import { otherName } from './period-counts.js';
import { RequestSum } from './request-sum.js';
import { type Steps, stepCount } from './steps.js';

/** The requests of a group in one step. */
export type StepCounts = readonly [at: number, name: string, counts: Counts];

/** All counts with one name. */
interface Named {
  readonly name: string;
  requests: number;
  /** In the table. */
  readonly rows: number[];
}

/** Collects counts and divides them into groups and steps. */
export class TrafficGroups {
  readonly #steps: Steps;
  readonly #known: number;
  readonly #table = new CountTable();
  readonly #groups = new Map<string, Named>();
  /** Requests of all groups by step; undefined: unknown. */
  #whole: readonly RequestSum[] | undefined;

  /** `known`: the time up to which nodes have sent their requests. */
  constructor(steps: Steps, known: number) {
    this.#steps = steps;
    this.#known = known;
  }

  get size(): number {
    return this.#groups.size;
  }

  #stepOf(at: number): number {
    return Math.floor((at - this.#steps.since) / this.#steps.stepMs);
  }

  add(at: number, name: string, counts: ReadCounts): void {
    const group = getOrAdd(this.#groups, name, () => ({ name, requests: 0, rows: [] }));
    group.requests += counts.requests;
    group.rows.push(this.#table.add(this.#stepOf(at), counts));
  }

  /**
   * Adds requests of all groups together. What remains of them without the named groups is `other`, so that the
   * latencies of hundreds of groups don't have to be added up.
   */
  addWhole(at: number, counts: ReadCounts): void {
    this.#whole ??= Array.from({ length: stepCount(this.#steps) }, () => new RequestSum());
    this.#whole[this.#stepOf(at)]?.add(counts);
  }

  /** The `limit` groups with most requests, and the others added up. Other work gets its turn in between. */
  async view(limit: number): Promise<TrafficGroup[]> {
    const named = [...this.#groups.values()]
      .filter(({ name }) => name !== otherName)
      .sort((a, b) => b.requests - a.requests || (a.name < b.name ? -1 : 1));
    const others = [...named.slice(limit), this.#groups.get(otherName)].filter(
      (group) => group !== undefined,
    );
    const slicer = new TimeSlicer();
    const groups: TrafficGroup[] = [];
    for (const group of named.slice(0, limit)) groups.push(await this.#group(group.name, [group], slicer));
    if (others.length > 0) groups.push(await this.#group(otherName, others, slicer));
    return groups;
  }

  async #group(name: string, groups: readonly Named[], slicer: TimeSlicer): Promise<TrafficGroup> {
    const total = new RequestSum();
    const part = new RequestSum();
    const points: TrafficPoint[] = [];
    let allSeconds = 0;
    for (const [step, cell] of this.#cells(groups).entries()) {
      if (slicer.isOver) await slicer.next();
      const rest = this.#whole?.[step];
      part.clear();
      for (const row of cell) this.#table.countIn(part, row);
      if (name === otherName && rest !== undefined && isSame(rest, part))
        part.latencies.addSum(rest.latencies);
      else for (const row of cell) part.latencies.add(this.#table.latencies(row));
      rest?.subtract(part);
      total.addSum(part);
      const seconds = this.#seconds(step);
      allSeconds += seconds;
      const at = this.#steps.since + step * this.#steps.stepMs;
      points.push({ at, ...figuresOf(part, seconds, part.latencies) });
    }
    return { name, total: figuresOf(total, allSeconds, total.latencies), points };
  }

  /** All groups with their histograms: a small group can be large together with those of other storages. */
  async sums(): Promise<StepCounts[]> {
    const sums: StepCounts[] = [];
    const sum = new RequestSum();
    const slicer = new TimeSlicer();
    for (const group of this.#groups.values()) {
      if (slicer.isOver) await slicer.next();
      for (const [step, cell] of this.#cells([group]).entries()) {
        if (cell.length === 0) continue;
        sum.clear();
        for (const row of cell) {
          this.#table.countIn(sum, row);
          sum.latencies.add(this.#table.latencies(row));
        }
        const at = this.#steps.since + step * this.#steps.stepMs;
        sums.push([at, group.name, { ...sum, latencies: sum.latencies.text() }]);
      }
    }
    return sums;
  }

  /** Rows of the table by step. */
  #cells(groups: readonly Named[]): readonly (readonly number[])[] {
    const cells = Array.from({ length: stepCount(this.#steps) }, (): number[] => []);
    for (const { rows } of groups) for (const row of rows) cells[this.#table.step(row)]?.push(row);
    return cells;
  }

  /** The part of a step for which requests are known. */
  #seconds(step: number): number {
    const { since, stepMs } = this.#steps;
    return Math.min(stepMs, Math.max(1000, this.#known - since - step * stepMs)) / 1000;
  }
}

/** False if some requests have no name in this division, or more were received while reading. */
function isSame(a: RequestSum, b: RequestSum): boolean {
  return a.requests === b.requests && a.errors === b.errors && a.refused === b.refused;
}
