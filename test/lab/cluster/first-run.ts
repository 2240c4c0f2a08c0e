import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import type { Page } from 'playwright-core';
import type { Test } from 'tap';
import { button, password } from '../../browser/story.js';
import type { Host } from '../machine/host.js';

/** A loopback address for the console, because the browser is outside of the lab's network. */
async function tunnel(t: Test, controller: Host): Promise<string> {
  await controller.install('socat');
  const [command = '', ...enter] = controller.enter();
  const server = createServer((socket) => {
    const socat = spawn(command, [...enter, 'socat', '-', 'TCP:127.0.0.1:9897'], {
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    pipeline(socket, socat.stdin, () => {});
    pipeline(socat.stdout, socket, () => {});
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Opens the link from the controller's log, and creates the first user. */
export async function createAdministrator(t: Test, page: Page, controller: Host): Promise<void> {
  const [link] =
    /first-run\?token=[\w-]+/.exec((await controller.exec('journalctl -u shoal-controller -o cat')).stdout) ??
    [];
  await page.goto(`${await tunnel(t, controller)}/${link}`);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill(password);
  await button(page, 'Create administrator').click();
}
