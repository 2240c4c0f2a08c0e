import { dirname, join } from 'node:path';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { run } from '../../machine/command.js';
import { ensureGiteaLayers } from '../deploy/frameworks-layer.js';

// The guide for Gitea, as printed. Then a program from one of its repositories gets the parts of two databases' logins.

t.setTimeout(1_200_000);
const script = join(import.meta.dirname, '../../../../../scripts/programs/gitea.mjs');
const { gitea } = JSON.parse((await run([process.execPath, script])).stdout) as { gitea: string };
const cluster = await createCluster({
  nodes: ['web-1'],
  layers: { 'web-1': await ensureGiteaLayers() },
  binds: { '/opt/gitea': dirname(gitea), '/opt/node': dirname(dirname(process.execPath)) },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const web = cluster.lab.host('web-1');
const guide = (heading: string) => procedure(heading, {}, 'guides/gitea.md');
const shell = async (script: string) =>
  (await cluster.controller.exec(`exec 2>&1; cd /root; ${script}`, { timeoutMs: 600_000 })).stdout;
const onNode = async (script: string) =>
  (await web.exec(`set -e; cd /root; export GIT_SSL_CAINFO=/root/ca.pem; ${script}`)).stdout.trim();
const homeOf = (user: string) => onNode(`getent passwd ${user} | cut -d: -f6`);

t.test(
  'it is deployed, although its user exists without a home, and runs a process',
  { bail: true },
  async (t) => {
    await web.exec(
      'useradd --system --shell /usr/sbin/nologin app-gitea; systemd-run --uid app-gitea sleep 1d',
    );
    await cluster.controller.write('/root/cluster.yaml', guide('Deploy it')('services:'));
    const output = await shell(`cp /opt/gitea/gitea .; ${guide('Deploy it')('shoal deploy')}`);
    t.match(output, 'rehearsal: GET git.example/ 200');
    t.equal(await homeOf('app-gitea'), '/var/lib/shoal-app/gitea');
    const query =
      "select distinct ssl from pg_stat_ssl join pg_stat_activity using (pid) where usename = 'gitea'";
    t.equal(
      await onNode(`cd /; runuser -u postgres -- psql -Atc "${query}"`),
      't',
      'its connections are encrypted',
    );
  },
);

t.test('its administrator pushes, also after a release', { bail: true }, async (t) => {
  const created = await shell(guide('Create the administrator')('shoal task run'));
  const password = encodeURIComponent(/password is '(.+)'/.exec(created)?.[1] ?? '');
  const origin = `https://ops:${password}@git.example`;
  await web.write('/root/ca.pem', await shell('shoal certificate ca'));
  const push = (file: string) =>
    onNode(`cd tool; head -c 3M /dev/urandom > ${file}; git add .
      git -c user.name=ops -c user.email=ops@example.com commit -qm ${file}; git push -q ${origin}/ops/tool HEAD:main`);
  const api = `curl -fsS --cacert ca.pem ${origin}/api/v1`;
  await onNode(`echo ${web.address} git.example >> /etc/hosts
    ${api}/user/repos --json '{"name": "tool"}'; git init -q tool; cd tool
    echo '{"name": "tool", "version": "1.0.0", "bin": "tool", "scripts": {"prepare": "cp source tool"}}' > package.json
    printf '#!/bin/sh\\npsql -Atc "select user"; redis-cli -h $REDIS_HOST -p 9893 ping' > source`);
  await onNode(guide('If a push hangs')('git config'));
  await push('first');
  const keys = () => onNode('grep -E "SECRET|TOKEN" /run/shoal-app/gitea/app.ini');
  const before = await keys();
  t.match(await shell(`echo >> gitea; ${guide('Release a version')('shoal deploy')}`), 'succeeded');
  t.equal(await keys(), before, 'it generates no keys');
  await push('second');
  // Only a hook, which runs the release's binary, puts a push into the database.
  t.match(await onNode(`${api}/repos/ops/tool/branches`), '"message":"second\\n"');
});

t.test('a program from Git, with the longest name, gets the logins of PostgreSQL and Redis', async (t) => {
  const name = 'tool-'.padEnd(63, 'x');
  const address = { 'https://git.example/ops/tool.git': `http://${web.address}:3000/ops/tool.git` };
  const prepare = procedure('Install a command from Git', address, 'guides/prepare.md')('prepare:');
  const login = procedure(
    'Give it host, user and password',
    { shop: 'gitea' },
    'guides/postgresql-drivers.md',
  )('PGHOST');
  const more = `  cache:
    blueprint: redis
    nodes: [web-1]
    params: { certificate: { certificate: cache }, password: { secret: gitea-key } }
  ${name}:
    blueprint: app
    nodes: [web-1]
    tasks: { ask: { command: [./bin/tool] } }
    params:
      tasksOnly: true
      ${/^prepare:.*/m.exec(prepare)}
      environment:
        PATH: /usr/bin:/opt/node/bin
        REDIS_HOST: { host: cache, via: proxy, tls: true }
        REDISCLI_AUTH: { secret: gitea-key }
${login.replace(/^(?=.)/gm, '        ')}`;
  const spec = guide('Deploy it')('services:').replace(
    '  certificates:\n',
    '$&    cache: { hosts: [redis.internal] }\n',
  );
  await cluster.controller.write('/root/cluster.yaml', spec + more);
  t.match(
    await shell(`mkdir tool; touch tool/a; shoal deploy ${name} tool --spec cluster.yaml`),
    'succeeded',
  );
  t.match(await shell(`shoal task run ${name} ask`), '\ngitea\nPONG\n');
  t.equal(await homeOf(`$(stat -c %U /var/lib/shoal-app/${name})`), `/var/lib/shoal-app/${name}`);
});
