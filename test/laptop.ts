import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';

/** A `shoal` command that was started. */
export interface Started {
  /** Waits for a text in its output, and returns it. */
  printed(pattern: RegExp): Promise<string>;
  kill(signal: NodeJS.Signals): void;
  /** Its exit code, and both outputs. */
  readonly ended: Promise<{ code: number; text: string }>;
}

/** The code that `shoal login` prints. */
export const loginCode: RegExp = /\b[A-Z]{4}-[A-Z]{4}\b/;

/** Starts `shoal` with the words of `line`, as a person with this home directory. It ends with the test. */
export function onLaptop(t: Test, home: string, line: string, env: NodeJS.ProcessEnv = {}): Started {
  const child = spawn(process.execPath, [programFile(), ...line.split(' ')], {
    cwd: home,
    env: { HOME: home, USER: 'ann', SHOAL_VERBOSE: '1', ...env },
  });
  t.teardown(() => void child.kill());
  let text = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (chunk) => {
      text += chunk;
    });
  }
  return {
    async printed(pattern) {
      await until(`${pattern} from shoal ${line}`, () => pattern.test(text), 90_000).catch((error) => {
        throw new Error(`${error.message}\n${text.slice(-2000)}`);
      });
      return pattern.exec(text)?.[0] ?? '';
    },
    kill: (signal) => void child.kill(signal),
    ended: once(child, 'close').then(([code]) => ({ code, text })),
  };
}
