import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, agents, ended } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import { enroll, FakeAgent } from '../serve/link/fake-agent.test.support.js';

t.setTimeout(300_000);

t.test(
  "an adoption and a rename exceed etcd's 128 operations, and the next leader has both",
  { skip: needs('etcd') },
  async (t) => {
    const cluster = await startControllers(t, { count: 2 });
    const first = await cluster.leader();
    const [a] = (await agents(t, first, ['a'])) as [FakeAgent];
    const secrets = Object.fromEntries(
      Array.from({ length: 130 }, (_, at) => [`value${at}`, `hunter2-${at}`]),
    );
    const files = { '/etc/nginx/nginx.conf': `${'#'.repeat(99)}\n`.repeat(5000) };
    a.programs = [
      { program: 'nginx', unit: 'nginx.service', problem: '', files, secrets, monitoring: {}, warnings: [] },
    ];
    a.sendReport({ host: { naming: {} } });
    const { adoptions, nodeNames } = first.parts;
    const plan = await adoptions.plan({ node: 'a' }, admin);
    await adoptions.apply({ node: 'a', specHash: plan.specHash }, admin);
    await ended(first, 1);
    const hash = first.parts.nodes.view('a').desired?.hash;
    const renaming = nodeNames.rename('a', 'c', admin);
    await a.ended();

    const { parts, addresses } = await cluster.changeLeader();
    t.match(await renaming, { revision: 2 });
    await until('the same manifest', () => parts.nodes.view('c').desired?.hash === hash);
    const readable = [plan, await parts.revisions.get()];
    t.notOk(JSON.stringify(readable).includes('hunter2'), 'no secret in plan or spec');
    const { token } = await parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
    await t.rejects(enroll(addresses.grpc, token, 'a'), /still uses the name "a"/);
    const old = new FakeAgent(addresses.grpc, a.identity);
    t.teardown(() => old.close());
    await t.rejects(old.connect(), /renamed to "c"/);
  },
);
