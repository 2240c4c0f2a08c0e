import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Lab } from '../../test/lab/machine/lab.js';

/** Each connection rests after an answer, so a host gets up to 1,000 requests a second. */
const connections = 10;
const restMs = 10;

/** Steady requests to each host, by one `wrk` each in the lab's network. */
export class Load {
  readonly #directory = mkdtempSync(join(tmpdir(), 'shoal-load-'));
  readonly #runs: readonly { readonly child: ChildProcess; readonly output: Promise<string> }[];

  constructor(lab: Lab, urls: readonly string[]) {
    const script = join(this.#directory, 'rest.lua');
    writeFileSync(script, `function delay() return ${restMs} end\n`);
    const [command = '', ...enter] = lab.fabric.enter();
    const wrk = ['wrk', '--threads=1', `--connections=${connections}`, '--duration=1h', `--script=${script}`];
    this.#runs = urls.map((url) => {
      const child = spawn(command, [...enter, ...wrk, url], { stdio: ['ignore', 'pipe', 'inherit'] });
      return { child, output: Promise.all([text(child.stdout), once(child, 'exit')]).then(([all]) => all) };
    });
  }

  /** Resolves with the requests a second that a host answered, on average. */
  async stop(): Promise<number> {
    for (const { child } of this.#runs) child.kill('SIGINT');
    const outputs = await Promise.all(this.#runs.map(({ output }) => output));
    rmSync(this.#directory, { recursive: true, force: true });
    const rates = outputs.map((output) => Number(/^Requests\/sec:\s*(\S+)/m.exec(output)?.[1] ?? 0));
    return rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
  }
}
