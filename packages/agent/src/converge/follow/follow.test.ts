import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import {
  type Balancer,
  balancers,
  certificate,
  dataDirectory,
  fewer,
  manifest,
  programs,
  serving,
} from '../built-in/balancers.test.support.js';
import { ask, Backend } from '../testing/backend.test.support.js';
import { member, startHost } from '../testing/harness.test.support.js';
import { certificateFor } from '../testing/http2.test.support.js';
import { HostAddresses } from './host-addresses.js';

const minute = 60_000;

t.test('a name that is answered with some of its addresses in turn changes nothing', async (t) => {
  let now = 0;
  let answer: readonly string[] | undefined = ['10.0.0.1'];
  const addresses = new HostAddresses(
    async () => answer,
    () => now,
  );
  const ask = () => addresses.ask('backend', ['10.0.0.2']);
  t.same(await ask(), ['10.0.0.1', '10.0.0.2'], 'what was known before the start counts for a while');
  now += minute;
  answer = ['10.0.0.2'];
  t.same(await ask(), ['10.0.0.1', '10.0.0.2']);
  now += 4 * minute;
  t.same(await ask(), ['10.0.0.2'], 'one that is told no more is gone');
  answer = undefined;
  now += 60 * minute;
  t.same(await ask(), ['10.0.0.2'], 'without an answer nothing changes');
});

for (const [index, blueprint] of balancers.entries()) {
  const skip = needs(...programs[blueprint], 'openssl');
  t.test(`${blueprint} takes up a certificate that is renewed in place`, { skip }, async (t) => {
    const address = `127.41.8.${index + 1}`;
    const backend = new Backend(`127.41.8.${index + 11}`, 18400);
    await backend.start();
    t.teardown(() => backend.die());
    const directory = t.testdir();
    const [crt, key] = [join(directory, 'site.pem'), join(directory, 'site.key')];
    const renew = (name: string, part: 'both' | 'certificate' = 'both'): void => {
      const made = certificate(t, name);
      const isOne = blueprint === 'haproxy';
      writeFileSync(
        `${crt}.new`,
        isOne && part === 'both' ? `${made.certificate}${made.key}` : made.certificate,
      );
      renameSync(`${crt}.new`, crt);
      if (part === 'both') writeFileSync(key, made.key);
    };
    renew('first.example');
    const params: Readonly<Record<Balancer, Params>> = {
      'nginx-lb': { tlsCertificate: crt, tlsKey: key },
      haproxy: { tlsCertificate: crt },
    };
    const host = await startHost(t, {
      dataDir: dataDirectory(t),
      address,
      members: [member('lb', address), serving('a', `127.41.8.${index + 11}`)],
      followIntervalMs: 200,
    });
    const given = {
      listenOn: 'node',
      listenPort: 8080,
      tlsPort: 8443,
      ...fewer[blueprint],
      ...params[blueprint],
    };
    const report = await host.converge(manifest(blueprint, 1, given));
    t.equal(report.failedHash, '', report.failure?.message ?? '');
    const served = () => certificateFor(address, 'any.example');
    t.equal(await served(), 'first.example');

    renew('second.example');
    await until('the new one to be served', async () => (await served()) === 'second.example');
    const found = () => host.converger.report().certificates?.found ?? [];
    await until('its end to be told', () => found().length > 0);
    t.match(found()[0], { service: 'lb', path: crt });
    t.ok(Number(found()[0]?.expiresAtMs) > Date.now());

    renew('broken.example', 'certificate');
    await new Promise((resolve) => setTimeout(resolve, 2000));
    t.equal(await served(), 'second.example', 'one without its key is not taken up');
    t.match(await ask(`https://${address}:8443/`), { status: 200 });
    renew('third.example');
    await until('the next one to be served', async () => (await served()) === 'third.example');
  });
}
