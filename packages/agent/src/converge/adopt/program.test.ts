import { relative } from 'node:path';
import t from 'tap';
import { ConfigFiles } from './config-files.js';
import { haproxy } from './haproxy.js';
import { krakend } from './krakend.js';
import { nginx } from './nginx.js';
import type { Program } from './program.js';

async function read(program: Program, directory: string, command: string, environment = {}) {
  const invocation = { directory, environment, words: command.split(' '), ask: async () => '' };
  const files = new ConfigFiles();
  const monitoring = await program.read(invocation, files);
  return {
    monitoring,
    paths: files.all.map(({ path }) => relative(directory, path)),
    check: program.checkArguments(invocation),
  };
}

t.test("nginx's includes and links are followed from its command line", async (t) => {
  const directory = t.testdir({
    'own.conf': '# include gone;\nstream { include db; }\nhttp { include "on/[a-c]?"; access_log a.log; }',
    db: 'server { listen 3306; access_log db.log basic; }',
    on: { a1: t.fixture('symlink', '../site'), z1: '', '.a': '' },
    site: 'server { listen [::]:443 ssl; listen 81; access_log off; return 200 "a; include b;"; }',
  });
  t.same(await read(nginx, directory, 'nginx: master process nginx -g daemon on; -p . -c own.conf'), {
    paths: ['own.conf', 'db', 'on/a1', 'site'],
    check: ['-t', '-q', '-g', 'daemon on;', '-p', '.', '-c', 'own.conf'],
    monitoring: {
      health: 'tcp://127.0.0.1:81',
      probes: ['https://[::1]:443/', 'http://127.0.0.1:81/'],
      accessLogs: [`${directory}/a.log`],
      errorLogs: [],
    },
  });
});

t.test('every -f of HAProxy is read, and only HTTP frontends are checked', async (t) => {
  const directory = t.testdir({
    main: 'defaults\n mode http\nlisten db\n mode tcp\n bind :3306\n',
    more: { 'a.cfg': 'frontend web\r\n bind *:80\r\n', 'a.cfg.old': '' },
  });
  const { paths, monitoring } = await read(haproxy, directory, 'haproxy -sf 7 -Ws -f main -f more');
  t.same(paths, ['main', 'more/a.cfg']);
  t.same(monitoring, { health: 'tcp://127.0.0.1:80', probes: ['http://127.0.0.1:80/'] });
});

t.test("KrakenD's flexible configuration includes its directories", async (t) => {
  const directory = t.testdir({
    'k.tmpl': '{ "port": {{ .a.port }} }',
    settings: { 'a.json': '{}' },
    partials: { deep: { b: '' } },
  });
  const environment = { FC_ENABLE: '1', FC_SETTINGS: 'settings', FC_PARTIALS: 'partials' };
  const { paths, monitoring } = await read(krakend, directory, 'krakend run -dc k.tmpl', environment);
  t.same(paths, ['k.tmpl', 'settings/a.json', 'partials/deep/b']);
  t.same(monitoring, {}, "the port isn't guessed");
  t.match(await read(krakend, directory, 'krakend run --config=k.tmpl -p 90'), {
    monitoring: { probes: ['http://127.0.0.1:90/__health'] },
  });
});

t.test("KrakenD's figures are read where it shows them", async (t) => {
  const file = (metrics?: object) => JSON.stringify({ extra_config: { 'telemetry/metrics': metrics } });
  const files = {
    a: file({}),
    b: file({ listen_address: '10.0.0.1:91' }),
    c: file({ endpoint_disabled: true }),
    d: file(),
  };
  const directory = t.testdir(files);
  const found = await Promise.all(
    Object.keys(files).map((name) => read(krakend, directory, `krakend run -c ${name}`)),
  );
  t.same(
    found.map(({ monitoring }) => monitoring.statsUrl),
    ['http://127.0.0.1:8090/__stats', 'http://10.0.0.1:91/__stats', undefined, undefined],
  );
});

t.test('large and binary files are refused', async (t) => {
  const directory = t.testdir({ large: '#'.repeat(600_000), binary: 'a\0' });
  await t.rejects(read(haproxy, directory, 'haproxy -f large'), /limit of 512 KiB/);
  await t.rejects(read(haproxy, directory, 'haproxy -f binary'), /isn't a text file/);
});
