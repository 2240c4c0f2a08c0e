import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BenchOptions } from '../shared/arguments.js';
import { installDirectory, installInto, packagedNode, root } from '../shared/installed.js';
import { type Figure, type Measurement, median } from '../shared/report.js';
import { type Demo, withDemo } from './demo.js';
import { slowDownloads } from './slow-downloads.js';

/** A change of `body`, and of a download, on the demo's three idle nodes, until `shoal apply` ends. */
export async function demoChange({ trials = 5, progress }: BenchOptions): Promise<Measurement> {
  const directory = await installDirectory();
  try {
    const commands = {
      'as in the packages': await installInto(directory, await packagedNode()),
      'from the checkout': join(root, 'packages/cli/bin/shoal.js'),
    };
    const figures: Figure[] = [];
    for (const [name, command] of Object.entries(commands)) {
      progress(`the demo, ${name} ...`);
      const [value, peer] = await withDemo(command, (demo) => measure(demo, trials));
      const ratio = { to: 'without rehearsals', value: value / peer, peer };
      figures.push({ name: `three idle nodes, ${name}`, value, unit: 's', aim: 3, ratio });
    }
    progress('releases that download slowly ...');
    figures.push(await withDemo(commands['as in the packages'], (demo) => slowDownloads(demo, trials)));
    return { setup: { trials }, figures };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** The median seconds with rehearsals, and by waiting instead. */
async function measure({ directory, apply }: Demo, trials: number): Promise<[number, number]> {
  const spec = await readFile(join(directory, '.shoal-demo/cluster.yaml'), 'utf8');
  const seconds = async (enabled: boolean): Promise<number> => {
    const times: number[] = [];
    for (let trial = 0; trial < trials; trial += 1) {
      const changed = spec.replace(/body: .*/, `body: change ${trial} ${enabled}`);
      times.push(await apply(`${changed}rollout: { rehearsal: { enabled: ${enabled} } }\n`));
    }
    return median(times);
  };
  return [await seconds(true), await seconds(false)];
}
