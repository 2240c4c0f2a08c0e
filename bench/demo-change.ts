import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { BenchOptions } from './main.js';
import { machine, type Report } from './report.js';

const program = new URL('../../packages/cli/bin/shoal.js', import.meta.url).pathname;

/** A change of `body` on the demo's three idle nodes, until `shoal apply` ends: with rehearsals, and by waiting instead. */
export async function demoChange({ trials = 5, version, progress }: BenchOptions): Promise<Report> {
  const cwd = await mkdtemp(join(tmpdir(), 'shoal-'));
  const demo = spawn(process.execPath, [program, 'demo', '--network', '127.86.0'], { cwd });
  const ended = once(demo, 'exit');
  try {
    progress('the demo ...');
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
        await promisify(execFile)(process.execPath, [program, 'apply', 'next.yaml'], { cwd });
        times.push((performance.now() - begun) / 1000);
      }
      return times.sort((one, other) => one - other)[Math.floor(trials / 2)] ?? Number.NaN;
    };
    const [value, peer] = [await median(true), await median(false)];
    const ratio = { to: 'without rehearsals', value: value / peer, peer };
    return {
      benchmark: 'demo-change',
      date: new Date().toISOString().slice(0, 10),
      machine: machine(),
      versions: { shoal: version },
      setup: { trials },
      figures: [{ name: 'three idle nodes, one after another', value, unit: 's', aim: 3, ratio }],
    };
  } finally {
    demo.kill('SIGINT');
    await ended;
    await rm(cwd, { recursive: true, force: true });
  }
}
