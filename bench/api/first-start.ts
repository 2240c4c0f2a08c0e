import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../shared/installed.js';

/** A demo that serves, in its own clone. */
export interface FreshDemo {
  readonly clone: string;
  /** From `npm start` until it served. */
  readonly seconds: number;
  /** The part of that in which npm installed packages. */
  readonly installing: number;
}

/** Runs `npm start` in a fresh clone of the newest commit, and `use` once it serves. It uses this machine's npm cache. */
export async function withFreshDemo<T>(use: (demo: FreshDemo) => T): Promise<T> {
  const clone = await mkdtemp(join(tmpdir(), 'shoal-'));
  try {
    const input = execFileSync('git', ['archive', 'HEAD'], { cwd: root, maxBuffer: 2 ** 28 });
    execFileSync('tar', ['-x', '-C', clone], { input });
    // What `npm run bench` has set would describe this checkout, not the clone.
    const own = /^npm_(config_local_prefix|package_|lifecycle_|command)/;
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !own.test(name)));
    const begun = performance.now();
    const demo = spawn('npm', ['start', '--', '--network', '127.87.0'], { cwd: clone, env });
    const ended = once(demo, 'close');
    try {
      let output = '';
      await new Promise<void>((resolve, reject) => {
        for (const stream of [demo.stdout, demo.stderr])
          stream.on('data', (text: Buffer) => {
            output += text;
            if (output.includes('Ctrl-C stops everything')) resolve();
          });
        ended.then(() => reject(new Error(`npm start ended:\n${output}`)), reject);
      });
      const seconds = (performance.now() - begun) / 1000;
      const installing = Number(/^Installing packages: ([\d.]+) s$/m.exec(output)?.[1]);
      return use({ clone, seconds, installing });
    } finally {
      demo.kill('SIGINT');
      await ended;
    }
  } finally {
    await rm(clone, { recursive: true, force: true });
  }
}
