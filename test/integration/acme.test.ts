import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CertificateView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { startPebble } from '@shoal/controller/testing/pebble';
import { test } from 'tap';
import { run, shoal, shoalOnTerminal, temporaryDirectory } from '../demo.js';

test('the commands order and renew a certificate', {
  skip: needs('pebble', 'openssl', 'curl'),
}, async (t) => {
  const key = randomBytes(32).toString('base64url');
  const pebble = await startPebble(t, { bindings: { 'kid-1': key } });
  const { host, directory, tls, dnsServer } = pebble;
  const cwd = await temporaryDirectory(t);
  await pebble.writeHook(join(cwd, 'hook'));
  await writeFile(join(cwd, 'eab.key'), `${key}\n`);
  await writeFile(
    join(cwd, 'controller.yaml'),
    `dataDir: ${cwd}/data
http: { listen: "${host}:9897" }
grpc: { listen: "${host}:9898" }
gossip: { listen: "${host}:9896" }
acme: { dnsProviders: [{ name: zone, command: ${cwd}/hook, resolvers: ["${dnsServer}"] }] }
`,
  );
  const controller = run(t, cwd, 'controller', 'run', '--config', 'controller.yaml');
  await until('the controller to start', () => controller.output().includes('"controller started"'));
  const asAdmin = ['--credentials', 'data/admin-credentials.json'];
  const cli = (...args: string[]) => shoal(cwd, ...asAdmin, ...args);
  const add = ['certificate', 'add', 'shop', '--directory', directory, '--directory-ca', tls.caFile];
  const order = [...add, '--acme', '--host', 'shop.example', '--eab-key-id', 'kid-1'];
  const byDns = [...order, '--dns-provider', 'zone', '--host', '*.shop.example'];

  t.match(await cli(...add, '--acme'), { code: 2, stderr: '--acme needs --host' });
  t.match(await cli(...add, '--cluster'), { code: 2, stderr: '--directory needs --acme' });
  t.match(await cli(...byDns, '--eab-key-file', 'eab.key'), {
    code: 5,
    stderr: /requires that you agree to its terms: data:.*\n.*--agree-terms/,
  });

  await cli('secret', 'set', 'eab', '--file', 'eab.key');
  const ordered = await shoalOnTerminal(cwd, 'y\n', ...asAdmin, ...byDns, '--eab-secret', 'eab');
  t.match(ordered, { code: 0, stdout: /Do you agree\?.*Adding the TXT record.*Stored the certificate/s });
  t.match(await cli(...order, '--eab-secret', 'eab'), {
    code: 5,
    stderr: 'No balancer can answer the HTTP-01 challenge: no node runs one that supports it',
  });
  const first: CertificateView = JSON.parse((await cli('certificate', 'show', 'shop', '--json')).stdout);
  t.match(first, { source: 'acme', acme: { directory, dnsProvider: 'zone', state: 'scheduled' } });

  const renewed: CertificateView = JSON.parse((await cli('certificate', 'renew', 'shop', '--json')).stdout);
  t.not(renewed.version, first.version);
  const international = await cli('certificate', 'add', 'books', '--cluster', '--host', 'bücher.example');
  t.match(international, { code: 0, stdout: 'xn--bcher-kva.example' });
  const { stdout: audit } = await cli('audit', '--json');
  t.match(audit, /certificate\.order/);
  t.notMatch(audit + controller.output(), new RegExp(`${key}|PRIVATE KEY`));
});
