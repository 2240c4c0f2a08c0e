import type { BenchOptions } from '../shared/arguments.js';
import type { Figure, Measurement } from '../shared/report.js';
import { measureCalls } from './calls.js';
import { measureStarts } from './starts.js';

/** What the typed gRPC API costs: for a call, and at the controller's start. */
export async function typedApi({ trials = 45, progress }: BenchOptions): Promise<Measurement> {
  const figure = (name: string, [value, peer]: [number, number], to: string, most: number): Figure => ({
    name,
    value,
    unit: 'ms',
    aim: most * peer,
    ratio: { to, value: value / peer, peer },
  });
  progress('Measuring calls');
  const calls = [...(await measureCalls(trials))].map(([name, costs]) => figure(name, costs, 'Call', 1.2));
  progress('Measuring starts');
  const start = figure('start of the controller', await measureStarts(trials), 'without the typed API', 1.1);
  return {
    setup: { measured: 'processor time; of a call, that of client and controller together', trials },
    figures: [...calls, start],
  };
}
