import type { StatusView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { loggedIn } from '@shoal/controller/testing/callers';
import { admin, specWith, twoSites } from '@shoal/controller/testing/two-sites';
import { test } from 'tap';
import { shoal, temporaryDirectory } from '../demo.js';

test('commands show and name several rollouts', async (t) => {
  const { controller, agents } = await twoSites(t);
  const { specChanges, rollouts } = controller.parts;
  const cwd = await temporaryDirectory(t);
  const said = async (line: string) => {
    const { code, stdout, stderr } = await shoal(
      cwd,
      '--credentials',
      controller.credentialsFile,
      ...line.split(' '),
    );
    return `${code}: ${stderr}${stdout}`;
  };
  const apply = (web: string, db?: string) => {
    const spec = specWith((draft) => {
      draft.services.web.params = { body: web };
      if (db !== undefined) draft.services.db.params = { body: db };
    });
    return specChanges.apply({ spec, file: 'cluster.yaml', reason: '', strategy: 'canary' }, admin);
  };
  const reaches = (revision: number, status: string) =>
    until(`revision ${revision} is ${status}`, async () => (await rollouts.get(revision)).status === status);
  await apply('a');
  await reaches(2, 'awaiting-promotion');
  await apply('a', 'b');
  await reaches(3, 'awaiting-promotion');

  await t.test('each is listed with its services', async (t) => {
    t.match(
      await said('status'),
      /revision 2: awaiting-promotion.*\(web\)\n.*\n.*revision 3: awaiting-promotion.*\(db\)/,
    );
    t.match(await said('rollout ls'), /3 +awaiting-promotion .* db\n +2 +awaiting-promotion .* web\n/);
    t.match(await said('rollout show'), /Also unfinished: revision 2 \(web\).*\nrevision 3 /);
    t.match(await said('rollout show --service web'), /^0: revision 2 /);
  });

  await t.test('a request must name one', async (t) => {
    t.match(await said('rollout promote'), /^[25]: .*2 \(web\).*3 \(db\)/);
    t.match(await said('rollout promote --service wbe'), /^4: .*"wbe"/);
    t.match(await said('rollout promote --service web --revision 3'), /^4: .*doesn't change web/);
    t.same(
      rollouts.running.map(({ request }) => request),
      [null, null],
    );
  });

  await t.test("a failure is reported once, and outlasts another service's success", async (t) => {
    for (const agent of agents.values()) agent.behavior = agent.identity.node === 'p1' ? 'fail' : 'converge';
    t.match(await said('rollout promote --service web --follow'), /^7: /);
    for (const agent of agents.values()) agent.behavior = 'converge';
    t.match(await said('rollout promote --service db --follow'), /^0: /);
    const lines = (await said('status')).split('\n').filter((line) => /revision 2/i.test(line));
    t.equal(lines.length, 1);
    t.match(lines[0], /^cause +Revision 2 of web failed and was rolled back/);
  });

  await t.test("another service's owner isn't alarmed", async (t) => {
    const { cookie } = await loggedIn(controller, 'dora', { role: 'operator', scope: { services: ['db'] } });
    const headers = { cookie: `shoal_session=${cookie}` };
    const response = await fetch(`http://${controller.addresses.http}/api/v1/status`, { headers });
    const { causes = [], notices } = (await response.json()) as StatusView;
    t.same(
      [...causes, ...notices].filter(({ code }) => code.endsWith('-failed')),
      [],
    );
  });
});
