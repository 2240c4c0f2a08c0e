import type { BenchOptions } from '../shared/arguments.js';
import type { Figure, Measurement } from '../shared/report.js';
import { largeRevisions } from './cluster.js';
import { type Cost, measureOperations } from './measure.js';

const usual = { services: 50, revisions: 200 };
const large = { services: 500, revisions: 2000 };
/** How many operations are listed. */
const shown = 10;

function median(costs: readonly Cost[] = []): number {
  return costs.map(({ processorMs }) => processorMs).sort((a, b) => a - b)[costs.length >> 1] ?? Number.NaN;
}

/** What each operation costs the controller, at a usual size and at ten times that. */
export async function operations({ trials = 3, progress }: BenchOptions): Promise<Measurement> {
  progress('Measuring the usual size');
  const before = await measureOperations(usual, trials);
  progress('Measuring ten times that');
  const rows = [...(await measureOperations(large, trials))].map(([name, costs]) => ({
    name,
    value: median(costs),
    peer: median(before.get(name)),
    blockedMs: Math.max(...costs.map(({ blockedMs }) => blockedMs)),
    isRefused: costs.every(({ isRefused }) => isRefused),
  }));
  const refused = rows.filter(({ isRefused }) => isRefused).map(({ name }) => name);
  progress(`Only refusals were measured of: ${refused.join(', ')}`);
  const growing = rows.toSorted((a, b) => b.value / b.peer - a.value / a.peer).slice(0, shown);
  const blocking = rows.toSorted((a, b) => b.blockedMs - a.blockedMs).slice(0, shown);
  const figures: Figure[] = [
    ...growing.map(({ name, value, peer }) => ({
      name: `${name}: growth to ${value.toFixed(0)} ms`,
      value: value / peer,
      unit: 'x',
      aim: 15,
    })),
    ...blocking.map(({ name, blockedMs }) => ({
      name: `${name}: blocks`,
      value: blockedMs,
      unit: 'ms',
      aim: 250,
    })),
  ];
  const sizeText = ({ services, revisions }: typeof usual) =>
    `${services} services with ${2 * services} secrets and ${revisions} revisions`;
  return {
    setup: {
      usual: sizeText(usual),
      large: sizeText(large),
      'revisions with all services': largeRevisions,
      operations: rows.length,
      'of which only refusals were measured': refused.length,
      trials,
    },
    figures,
  };
}
