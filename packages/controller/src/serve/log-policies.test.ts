import type { ShoalError } from '@shoal/common';
import t from 'tap';
import { ResolvedScope } from '../base/callers/resolved-scope.js';
import { admin, agents, apply, ended, fixture, start } from '../controller.test.support.js';

const url = 'https://127.0.0.1:4318';
const specWith = (logs: object | undefined, blueprint = 'nginx'): string =>
  JSON.stringify({
    cluster: 'shoal',
    services: { web: { blueprint, nodes: ['a'], logs } },
    rollout: { gate: { observe: '0s' } },
  });

t.test('the setting "logs" of a service', async (t) => {
  const controller = await start(t, fixture(t));
  const { planner, nodes, secrets, services } = controller.parts;
  await agents(t, controller, ['a', 'b']);
  const plan = (spec: string) => planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
  const roll = async (logs?: object) => ended(controller, (await apply(controller, specWith(logs))).revision);
  const token = { secret: 'token' };
  await secrets.set('token', 'first-value', admin);

  await t.test('mistakes are explained without repeating a password', async (t) => {
    const cases: [logs: object, message: RegExp, blueprint?: string][] = [
      [{ sample: { share: 0.01 } }, /a share from 0% to 100%/],
      [{ sample: { share: '101%' } }, /a share from 0% to 100%/],
      [{ sample: {} }, /has no access log/, 'web'],
      [{ otlp: { url: 'https://ann:hunter2@127.0.0.1' } }, /without a login/],
      [{ otlp: { url: '127.0.0.1:4318' } }, /expected an address/],
      [{ otlp: { url, token: 'hunter2' } }, /expected { secret: NAME }/],
      [{ otlp: { url, token: { secret: 'tokn' } } }, /unknown secret "tokn"/],
      [{ otlp: { url, headers: { Authorization: 'Basic hunter2' } } }, /expected { secret: NAME }/],
      [{ otlp: { url, token, headers: { authorization: token } } }, /either this header or token/],
      [{ otlp: { url, headers: { 'Content-Length': '1' } } }, /sets this header itself/],
      [{ otlp: { url, headers: { 'X-Team': 'a\r\nb: c' } } }, /one line/],
      [{ otlp: { url, ca: '/etc/ca.pem' } }, /as PEM text/],
      [{ otlp: { url, sources: ['acess'] } }, /unknown source "acess".*access/],
    ];
    for (const [logs, message, blueprint] of cases) {
      const text = await plan(specWith(logs, blueprint)).then(
        () => '',
        (error: ShoalError) => error.message,
      );
      t.match(text, message);
      t.notMatch(text, 'hunter2');
    }
  });

  await t.test("the log of a caller's proxy is one of its sources", async (t) => {
    const logs = { sample: {}, otlp: { url, sources: ['calls'] } };
    const mistakesWith = (environment: object): Promise<unknown[]> => {
      const params = { package: 'jobs', command: ['/bin/true'], environment };
      const jobs = { blueprint: 'app', nodes: ['a'], logs, params };
      const services = { web: { blueprint: 'nginx', nodes: ['a'] }, jobs };
      return plan(JSON.stringify({ cluster: 'shoal', services })).then(
        () => [],
        ({ problems }: ShoalError) => problems.map(({ path }) => path),
      );
    };
    t.same(await mistakesWith({}), ['/services/jobs/logs/otlp/sources/0']);
    t.same(await mistakesWith({ WEB: { address: 'web', via: 'proxy' } }), []);
  });

  await t.test('it adds one key to the manifest, and its secret counts as used', async (t) => {
    await roll();
    const [plain] = nodes.definitions('a');
    await roll({});
    t.strictSame(nodes.definitions('a'), [plain]);
    await roll({ otlp: { url, token } });
    const { logPolicy, ...rest } = nodes.definitions('a')[0] ?? {};
    t.strictSame(rest, plain);
    t.match(logPolicy, { secrets: [{ name: 'token' }] });
    t.match(await secrets.list(), [{ usedBy: [{ service: 'web', nodes: ['a'] }] }]);
    await secrets.set('token', 'second-value', admin);
    t.match(await plan(specWith({ otlp: { url, token } })), {
      secrets: [{ name: 'token', services: ['web'] }],
    });
  });

  await t.test('only searches that it affects get a note', async (t) => {
    await roll({ sample: { share: '5%' }, otlp: { url, sources: ['error'] } });
    const exported = /^Logs of web \(error\) go to the collector at 127.0.0.1:4318/;
    t.match(await services.logNotes({}), [exported, /status 400 or higher, those slower than 1s, and 5% of/]);
    t.match(await services.logNotes({ node: 'a', source: 'error' }), { length: 1, 0: exported });
    t.same(await services.logNotes({ node: 'b' }), []);
    t.same(await services.logNotes({ service: 'db' }), []);
    const scope = new ResolvedScope(
      { ...admin, scope: { services: ['db'] } },
      { siteOf: () => 'x', runs: () => true },
    );
    t.same(await services.logNotes({}, scope), []);
  });
});
