import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { probeHost } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import type { Remote } from '../ssh/index.js';
import { listen } from './listener.js';

const address = '127.20.17.2';

/** This machine, as if these programs weren't installed. */
function hostWithout(...programs: string[]): Remote {
  const hidden = programs.map((program) => `${program}() { return 127; }\n`).join('');
  return {
    target: { name: 'here', host: address },
    async run(script, { args = [], input = '', onLine } = {}) {
      const child = spawn('sh', ['-c', hidden + script, 'sh', ...args]);
      Readable.from(input).pipe(child.stdin.on('error', () => undefined));
      createInterface(child.stdout).on('line', (line) => onLine?.(line, 'stdout'));
      const [code] = await once(child, 'close');
      return { code, stdout: '', stderr: '' };
    },
    close: async () => undefined,
  };
}

for (const [missing, other] of [
  ['python3', 'perl'],
  ['perl', 'python3'],
] as const) {
  const skip = needs(other);
  t.test(`a host without ${missing} answers probes until the listener is stopped`, { skip }, async (t) => {
    const host = hostWithout(missing);
    const listener = await listen(host, address, undefined);
    t.same(await probeHost(address), { tcp: 'answered', udp: 'answered' });
    t.equal(await listen(host, address, undefined), undefined, 'the port is in use');
    t.equal(await listener?.stop(), true);
    t.match(await probeHost(address, 50), { udp: 'silent' });
  });
}

t.test('a host with neither has no listener', async (t) => {
  t.equal(await listen(hostWithout('perl', 'python3'), address, undefined), undefined);
});
