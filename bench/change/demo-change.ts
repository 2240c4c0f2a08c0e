import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { builtinBlueprintsDir } from '@shoal/common';
import type { BenchOptions } from '../shared/arguments.js';
import { installDirectory, installInto, packagedNode, root } from '../shared/installed.js';
import { type Figure, machine, type Report } from '../shared/report.js';

/** A change of `body` on the demo's three idle nodes, until `shoal apply` ends. */
export async function demoChange({ trials = 5, version, progress }: BenchOptions): Promise<Report> {
  const directory = await installDirectory();
  try {
    const commands = {
      'as in the packages': await installInto(directory, await packagedNode()),
      'from the checkout': join(root, 'packages/cli/bin/shoal.js'),
    };
    const figures: Figure[] = [];
    for (const [name, command] of Object.entries(commands)) {
      progress(`the demo, ${name} ...`);
      const [value, peer] = await measure(command, trials);
      const ratio = { to: 'without rehearsals', value: value / peer, peer };
      figures.push({ name: `three idle nodes, ${name}`, value, unit: 's', aim: 3, ratio });
    }
    return {
      benchmark: 'demo-change',
      date: new Date().toISOString().slice(0, 10),
      machine: machine(),
      versions: { shoal: version },
      setup: { trials },
      figures,
    };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** The median seconds with rehearsals, and by waiting instead. */
async function measure(command: string, trials: number): Promise<[number, number]> {
  const cwd = await mkdtemp(join(tmpdir(), 'shoal-'));
  const env = { ...process.env, SHOAL_BLUEPRINTS: builtinBlueprintsDir() };
  const demo = spawn(command, ['demo', '--network', '127.86.0'], { cwd, env });
  const ended = once(demo, 'exit');
  try {
    for await (const line of createInterface(demo.stdout))
      if (line.includes('Ctrl-C stops everything')) break;
    const spec = await readFile(join(cwd, '.shoal-demo/cluster.yaml'), 'utf8');
    const median = async (enabled: boolean): Promise<number> => {
      const times: number[] = [];
      for (let trial = 0; trial < trials; trial += 1) {
        const changed = spec.replace(/body: .*/, `body: change ${trial} ${enabled}`);
        await writeFile(
          join(cwd, 'next.yaml'),
          `${changed}rollout: { rehearsal: { enabled: ${enabled} } }\n`,
        );
        const begun = performance.now();
        await promisify(execFile)(command, ['apply', 'next.yaml'], { cwd, env });
        times.push((performance.now() - begun) / 1000);
      }
      return times.sort((one, other) => one - other)[Math.floor(trials / 2)] ?? Number.NaN;
    };
    return [await median(true), await median(false)];
  } finally {
    demo.kill('SIGINT');
    await ended;
    await rm(cwd, { recursive: true, force: true });
  }
}
