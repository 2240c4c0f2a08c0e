import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { startTraffic } from '../../cluster/traffic.js';
import { ensureBackupsLayers } from './backups-layer.js';
import { dataJournals, sql } from './data-services.js';

// An application with files, one on two nodes that calls it, and a replicated database are renamed under traffic.

t.setTimeout(1_800_000);
const layer = await ensureBackupsLayers();
const names = ['node1', 'node2', 'node3'];
const cluster = await createCluster({
  nodes: names,
  containers: true,
  layers: Object.fromEntries(names.map((name) => [name, layer])),
});
const { lab, controller, nodes } = cluster;
const [one, two, three] = [lab.host('node1'), lab.host('node2'), lab.host('node3')];
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals(), await dataJournals(nodes));
  await cluster.destroy();
});

const server = `const fs = require('node:fs');
require('node:http').createServer(async (request, response) => {
  if (process.env.NOTES) return response.end(await fetch('http://' + process.env.NOTES + request.url).then((one) => one.text(), String));
  if (request.url === '/add') fs.appendFileSync('data/notes', 'x');
  if (request.url === '/add') console.log('added a note');
  response.end((fs.existsSync('data/notes') ? fs.readFileSync('data/notes').length : 0) + ' notes');
}).listen(process.env.PORT);`;
const command = 'command: [/usr/lib/shoal/node, server.js]';
const database = (name: string, on: string, more = ''): string => `  ${name}:
    blueprint: postgresql
    nodes: [${on}]
    ${more}
    params: { certificate: { certificate: db }, databases: { shop: { password: { secret: db-password } } } }`;
const head = `cluster: shoal
rollout: { gate: { observe: 0s }, watch: 0s }
create: { secrets: [db-password], certificates: { db: { hosts: [postgresql.internal] } } }
services:`;
const spec = `${head}
  notes:
    blueprint: app
    nodes: [node1]
    tasks: { count: { command: [wc, -c, data/notes] } }
    params:
      ${command}
      port: 7000
      dataPaths: [data]
      environment: { URL: { database: shop, service: db, password: { secret: db-password } } }
  web:
    blueprint: app
    nodes: [node1, node2]
    params: { ${command}, port: 7001, environment: { NOTES: { address: notes, via: proxy } } }
  edge: { blueprint: haproxy, nodes: [node3], params: { service: web } }
${database('db', names.join())}
`;

async function shoal(script: string): Promise<string> {
  const { code, stdout, stderr } = await controller.exec(`cd /root; ${script}`, {
    check: false,
    timeoutMs: 400_000,
  });
  t.comment(`$ ${script}\n${stderr}${stdout}`.split('\n').slice(-25).join('\n'));
  return `${code}: ${stderr}${stdout}`.replace(/\s+/g, ' ');
}

const get = async (path = '/') => (await lab.fetch(`http://${three.address}${path}`)).body;
const units = ['shoal-app-notes', 'shoal-app-web', 'postgresql-db'];
const processes = () => Promise.all(nodes.flatMap((host) => units.map((unit) => host.mainPid(unit))));

const healthOf = (name: string) =>
  Promise.all(
    nodes.map(
      async (host) => (await cluster.node(host)).services.find(({ service }) => service === name)?.health,
    ),
  );

/** No request fails, and no process restarts. */
async function unnoticed(t: Test, work: () => Promise<unknown>): Promise<void> {
  const before = await processes();
  const traffic = startTraffic(lab, [`http://${three.address}/`], 50);
  await work().catch((thrown: Error) => t.error(thrown));
  for (const { requests, failures, bodies } of Object.values(await traffic.stop())) {
    t.comment(`${failures.length} of ${requests} requests failed`);
    t.same([failures, Object.keys(bodies)], [[], ['3 notes']]);
  }
  t.same(await processes(), before);
}

t.test('the services have data', { bail: true }, async (t) => {
  await controller.exec('mkdir /root/app');
  await controller.write('/root/app/server.js', server);
  await controller.write('/root/cluster.yaml', spec);
  t.match(await shoal('shoal upload add web app && shoal deploy notes app --spec cluster.yaml'), /^0: /);
  await lab.waitFor(async () => (await get()) === '0 notes', { what: 'the page' });
  for (const count of [1, 2, 3]) t.equal(await get('/add'), `${count} notes`);
  const written = await Promise.allSettled(
    nodes.map((host) => sql(host, "create table orders as select 'first'")),
  );
  t.ok(written.some(({ status }) => status === 'fulfilled'));
});

t.test('another name alone is refused, and with originalName the application keeps everything', async (t) => {
  await shoal("sed -i 's/^  notes:/  memo:/; s/address: notes/address: memo/' cluster.yaml");
  t.match(
    await shoal('shoal deploy memo app --spec cluster.yaml --yes'),
    /^2: .*The data of notes stays on node1, in \/var\/lib\/shoal-data\/notes/,
  );
  await shoal("sed -i 's/^  memo:/&\\n    originalName: notes/' cluster.yaml");
  t.notMatch(await shoal('shoal plan cluster.yaml'), /stop notes|in use/);
  await unnoticed(t, async () => t.match(await shoal('shoal apply cluster.yaml'), /^0: .*succeeded/));
  t.match(await shoal('shoal task run memo count'), /^0: .*3 data\/notes/);
  t.match(await shoal('shoal logs --service memo --grep added | wc -l'), /^0: 3 $/);
  t.match(await shoal('shoal service purge notes --yes'), /^[1-9]: .*belongs to memo/);
});

t.test('the command renames a replicated database, and an undo gives it its name back', async (t) => {
  await unnoticed(t, async () => {
    t.match(await shoal('shoal service rename db pg'), /^0: .*succeeded/);
    t.same(await healthOf('pg'), ['healthy', 'healthy', 'healthy']);
    t.match(await shoal('shoal undo --yes'), /^0: .*succeeded/);
    t.same(await healthOf('db'), ['healthy', 'healthy', 'healthy']);
  });
  for (const host of nodes) t.equal(await sql(host, 'table orders'), 'first');
});

t.test('a node whose agent is away keeps serving, and takes the name when it returns', async (t) => {
  await unnoticed(t, async () => {
    await two.exec('systemctl stop shoal-agent');
    await lab.waitFor(async () => !(await cluster.node(two)).connected, { what: 'node2 to be offline' });
    await shoal('shoal service rename web site');
    await two.exec('systemctl start shoal-agent');
    const has = async () =>
      (await cluster.node(two)).services.map(({ service, health }) => `${service} ${health}`);
    await lab.waitFor(async () => (await has()).includes('site healthy'), {
      what: 'site on node2',
      timeoutMs: 90_000,
    });
    t.same((await has()).sort(), ['db healthy', 'site healthy']);
  });
});

t.test('a rename that fails is rolled back', async (t) => {
  const edit = 's/^  memo:/  diary:/; s/address: memo/address: diary/; 0,/server.js/s//missing.js/';
  t.match(await shoal(`shoal revision show | sed '${edit}' > bad.yaml; shoal apply bad.yaml`), /^7: /);
  await lab.waitFor(async () => (await get()) === '3 notes', { what: 'the notes' });
  const has = async () => (await cluster.node(one)).services.map(({ service }) => service).sort();
  await lab.waitFor(async () => (await has()).join() === 'db,memo,site', { what: 'the name before' });
  t.match(await shoal('shoal task run memo count'), /^0: /);
});

t.test(
  'a new database takes the ports of the one that it replaces, and a purge finds renamed data',
  async (t) => {
    await controller.write('/root/next.yaml', `${head}\n${database('pg', 'node1', 'startsEmpty: true')}\n`);
    t.match(
      await shoal('shoal apply next.yaml --yes --strategy all-at-once'),
      /^0: .*data of db stays on node1, node2/,
    );
    t.match(await shoal('shoal service purge memo --yes'), /^0: .*\/var\/lib\/shoal-data\/notes/);
    t.equal((await one.exec('ls /var/lib/shoal-data')).stdout, '');
  },
);
