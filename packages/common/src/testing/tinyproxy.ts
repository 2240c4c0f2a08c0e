import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownNetwork } from './own-network.js';
import { until } from './until.js';

/** Leads to servers on 127.0.0.1, but clients don't take it for loopback, so they use their proxy. */
export const outsideHost = '0.0.0.0';

export interface Tinyproxy {
  readonly settings: { readonly url: string; readonly user: string; readonly passwordFile: string };
  readonly password: string;
  /** Resolves when its log has this text. */
  saw(text: string): Promise<unknown>;
}

/** Starts tinyproxy with a login, on loopback. It ends with the test. */
export async function startTinyproxy(
  t: { teardown(end: () => void): void },
  folder: string,
): Promise<Tinyproxy> {
  const host = `${await ownNetwork('127.217')}.1`;
  const password = 'proxy-password';
  const settings = { url: `http://${host}:3128`, user: 'shoal', passwordFile: join(folder, 'proxy-login') };
  writeFileSync(settings.passwordFile, `${password}\n`);
  writeFileSync(join(folder, 'proxy.conf'), `Listen ${host}\nPort 3128\nBasicAuth shoal ${password}\n`);
  const child = spawn('tinyproxy', ['-d', '-c', 'proxy.conf'], { cwd: folder });
  t.teardown(() => void child.kill('SIGKILL'));
  let log = '';
  child.stdout.on('data', (chunk) => (log += chunk));
  await once(child, 'spawn');
  const saw = (text: string) => until(`tinyproxy to log "${text}"`, () => log.includes(text));
  await saw('Accepting connections');
  return { settings, password, saw };
}
