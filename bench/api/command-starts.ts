import { execFileSync } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BenchOptions } from '../shared/arguments.js';
import { installDirectory, installInto, packagedNode } from '../shared/installed.js';
import { type Figure, type Measurement, median } from '../shared/report.js';
import { withFreshDemo } from './first-start.js';

/** The start of `shoal` beside that of Node, and `npm start` in a fresh clone beside its `npm ci`. */
export async function commandStarts({ trials = 15, progress }: BenchOptions): Promise<Measurement> {
  const directory = await installDirectory();
  try {
    const node = await packagedNode();
    const packaged = await installInto(directory, node);
    progress('npm start in a fresh clone of HEAD ...');
    const { demo, commands } = await withFreshDemo((demo) => {
      progress('Starting commands ...');
      const checkout = [process.execPath, join(demo.clone, 'bin/shoal.js')];
      const commands = [
        ...measure('in a checkout', checkout, process.execPath, demo.clone, trials),
        ...measure('as in the packages', [packaged], node, demo.clone, trials),
      ];
      return { demo, commands };
    });
    const ratio = { to: 'its npm ci', value: demo.seconds / demo.installing, peer: demo.installing };
    return {
      setup: { measured: 'elapsed time; commands without NODE_EXTRA_CA_CERTS', trials },
      figures: [...commands, { name: 'npm start, until it serves', value: demo.seconds, unit: 's', ratio }],
    };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** The median ms of three commands, each in turns with `node -e 0`. `cwd` has the demo's credentials. */
function measure(where: string, shoal: string[], node: string, cwd: string, trials: number): Figure[] {
  // Reading those certificates would add the same time to both, and flatter the ratio.
  const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
  const time = ([program = '', ...args]: string[]): number => {
    const begun = performance.now();
    execFileSync(program, args, { cwd, env });
    return performance.now() - begun;
  };
  return ['--version', '--help', 'status'].map((word) => {
    const round = () => [time([...shoal, word]), time([node, '-e', '0'])] as const;
    const rounds = Array.from({ length: trials }, round);
    const [value, peer] = [median(rounds.map(([ms]) => ms)), median(rounds.map(([, ms]) => ms))];
    const ratio = { to: 'node -e 0', value: value / peer, peer };
    return { name: `shoal ${word}, ${where}`, value, unit: 'ms', aim: 5 * peer, ratio };
  });
}
