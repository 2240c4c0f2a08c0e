import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { builtinBlueprintsDir } from '@shoal/common';

/** A running `shoal demo`. */
export interface Demo {
  readonly directory: string;
  shoal(...args: string[]): Promise<unknown>;
  /** Resolves with the seconds that `shoal apply` took. */
  apply(spec: string): Promise<number>;
}

/** Runs the demo with this `shoal` command while it is used. */
export async function withDemo<T>(command: string, use: (demo: Demo) => Promise<T>): Promise<T> {
  const cwd = await mkdtemp(join(tmpdir(), 'shoal-'));
  const env = { ...process.env, SHOAL_BLUEPRINTS: builtinBlueprintsDir() };
  const demo = spawn(command, ['demo', '--network', '127.86.0', '--no-balancer', '--no-traffic'], {
    cwd,
    env,
  });
  const ended = once(demo, 'exit');
  const shoal = (...args: string[]) => promisify(execFile)(command, args, { cwd, env });
  const apply = async (spec: string): Promise<number> => {
    await writeFile(join(cwd, 'next.yaml'), spec);
    const begun = performance.now();
    await shoal('apply', 'next.yaml');
    return (performance.now() - begun) / 1000;
  };
  try {
    for await (const line of createInterface(demo.stdout))
      if (line.includes('Ctrl-C stops everything')) break;
    return await use({ directory: cwd, shoal, apply });
  } finally {
    demo.kill('SIGINT');
    await ended;
    await rm(cwd, { recursive: true, force: true });
  }
}
