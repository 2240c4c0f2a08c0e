import { once } from 'node:events';
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type ProxySettings, sha256 } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { outsideHost, startTinyproxy } from '@shoal/common/testing/tinyproxy';
import { t } from 'tap';
import type { ControllerPackages } from './converge/context/controller-packages.js';
import { testContext } from './converge/steps/context.test.support.js';
import { downloadHandler } from './converge/steps/download.js';
import { systemClock } from './host/clock.js';
import { runCommand } from './host/command.js';
import { proxyEnvironment, proxyFor } from './host/node-proxy.js';
import { TransientError } from './host/step-error.js';
import { setUpProxy } from './set-up-proxy.js';
import { SecretStore } from './trust/secrets/secret-store.js';

const dataDir = t.testdir();
const secrets = new SecretStore(dataDir);
const setUp = (proxy?: ProxySettings, controller = 'controller.example') =>
  setUpProxy({ dataDir, cluster: { controller }, ...(proxy && { proxy }) }, '192.0.2.1:9896', secrets);

t.test('the password is only in a private file, and in the variables of commands that fetch', async (t) => {
  const password = 'p@ss:w/"$`\'%ö';
  const passwordFile = join(dataDir, 'password');
  const proxy = { url: 'http://proxy.example', user: 'corp\\ann', passwordFile, except: ['.corp.example'] };
  await t.rejects(setUp(proxy), /can't read/);
  writeFileSync(passwordFile, `\ufeff${password}\r\n`);
  const facts = await setUp(proxy);
  const { proxyFile = '' } = facts;
  t.equal(statSync(proxyFile).mode & 0o777, 0o600);
  const script = 'env | grep -c proxy.example; . "$0"; echo "$https_proxy"; echo "$NO_PROXY"';
  const { lines } = await runCommand(['sh', '-c', script, proxyFile], { timeoutMs: 60_000 });
  const [inherited, address = '', direct] = lines;
  t.equal(inherited, '0');
  t.equal(decodeURIComponent(new URL(address).password), password);
  t.equal(direct, 'localhost,127.0.0.1,::1,192.0.2.1,controller.example,corp.example');
  t.equal(proxyFor(new URL('https://files.corp.example')), '');
  t.notMatch(secrets.redactor.text(address), 'ss%3Aw');
  for (const command of ['apt-get update', 'bash -c script bash dnf upgrade', 'podman pull web'])
    t.equal(proxyEnvironment(command.split(' '))['https_proxy'], address, command);
  t.same(proxyEnvironment(['podman', 'run', 'web']), {});

  t.same(await setUp(proxy, 'other.example:1'), facts, 'another controller restarts nothing');
  writeFileSync(passwordFile, 'another');
  t.notSame(await setUp(proxy), facts, 'another password does');
  t.same(await setUp(), {});
  t.notOk(existsSync(proxyFile));
});

t.test(
  'a download uses the proxy, and the controller if that refuses',
  { skip: needs('tinyproxy') },
  async (t) => {
    const via: string[] = [];
    const server = createServer(({ headers }, response) => {
      via.push(headers.via ?? 'direct');
      response.end('content');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close().closeAllConnections());
    const url = `http://${outsideHost}:${(server.address() as AddressInfo).port}/file`;
    const path = join(dataDir, 'file');
    const download = (readUpload?: ControllerPackages['readUpload']) => {
      rmSync(path, { force: true });
      const packages = readUpload && ({ readUpload } as ControllerPackages);
      return downloadHandler.apply(
        {
          type: 'download',
          id: 'd',
          url,
          sha256: sha256('content'),
          path,
          mode: 0o644,
          maxBytes: 99,
          notify: null,
        },
        testContext({ directory: dataDir, packages, clock: { ...systemClock, sleep: async () => {} } }),
      );
    };
    const { settings } = await startTinyproxy(t, dataDir);
    for (const except of [[], [outsideHost]]) {
      await setUp({ ...settings, except });
      await download();
    }
    t.match(via, ['tinyproxy', 'direct']);

    await setUp({ ...settings, user: 'wrong' });
    await t.rejects(download(), {
      message: /answered 40\d \(through the proxy 127.*agent\.yaml$/,
      transient: false,
    });
    await t.rejects(
      download(() => Promise.reject(new TransientError('it is away'))),
      { message: /Also, it is away$/, transient: true },
    );
    const serving = (text: string) =>
      download(async ({ offset }) => ({ data: Buffer.from(text.slice(offset)), bytes: 7 }));
    await t.rejects(serving('changed'), /was not installed/);
    t.match(await serving('content'), 'written, 7 bytes');
  },
);
