import t from 'tap';
import {
  builtinBlueprintsDir,
  checkSpec,
  loadBlueprints,
  parseSpec,
  parseYaml,
  runBlueprintChecks,
  withImplied,
} from '../../index.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const upload = `shop.tar.gz@sha256:${'a'.repeat(64)}`;
const app = (params: object, nodes = ['a', 'b']) => ({
  blueprint: 'app',
  nodes,
  params: { upload, command: ['./server'], ...params },
});
const files = (params = {}, nodes = ['a', 'b']) => ({ blueprint: 'files', nodes, params });
const textOf = (services: object) => JSON.stringify({ cluster: 'c', services });
const implied = (services: object) => withImplied(parseSpec(textOf(services), 'x'), blueprints);

/** The messages of the errors, or else of the warnings. */
async function findings(services: object): Promise<string[]> {
  const [spec, document] = [parseSpec(textOf(services), 'x'), parseYaml(textOf(services), 'x')];
  const nodes = ['a', 'b'].map((name) => ({ name, site: 's' }));
  try {
    const warnings = checkSpec(spec, blueprints, { nodes }, document);
    await runBlueprintChecks(spec, blueprints, nodes, document);
    return warnings.map(({ message }) => message);
  } catch (thrown) {
    return (thrown as { problems: { message: string }[] }).problems.map(({ message }) => message);
  }
}

t.test('sharedBy gives an application a folder, which it and its worker wait for', async (t) => {
  const worker = { extends: 'shop', params: { command: ['./work'] } };
  const { services, create } = implied({
    shop: app({ dataPaths: ['a'], sharedBy: 'uploads' }),
    worker,
    uploads: files(),
  });
  t.same(services['uploads']?.params, {
    hostname: 'uploads.files.internal',
    certificate: { certificate: 'uploads.peers' },
    folders: { shop: { path: '/var/lib/shoal-data/shop', shared: true, owner: 'app-shop', mode: '0750' } },
    createUsers: ['app-shop'],
  });
  t.same(create?.certificates, { 'uploads.peers': { hosts: ['uploads.files.internal'] } });
  t.same([services['shop']?.needs, services['worker']?.needs], [['uploads'], ['shop', 'uploads']]);
  t.has(services['worker']?.params, { dataOf: 'shop', user: 'app-shop' });
});

t.test("the spec's own order stays, and so does a spec with an older blueprint", async (t) => {
  const params = {
    certificate: { certificate: 'c' },
    folders: { a: { path: '/srv/a', shared: true, owner: 'app-shop' } },
  };
  const shop = app({ writablePaths: ['/srv/a/b'] });
  t.same(implied({ shop, uploads: files(params) }).services['shop']?.needs, ['uploads']);
  t.same(
    implied({ shop, uploads: { ...files(params), needs: ['shop'] } }).services['shop']?.needs,
    undefined,
  );
});

t.test('mistakes in paths and in sharing are named', async (t) => {
  const shared = { dataPaths: ['a'], sharedBy: 'uploads' };
  const folders = { shop: { path: '/srv/a', shared: true } };
  for (const [services, expected] of [
    [{ shop: app({ ...shared, sharedBy: 'upload' }), uploads: files() }, /unknown service "upload".*uploads/],
    [{ shop: app(shared), uploads: files({}, ['a']) }, /"uploads" doesn't run on b/],
    [{ shop: app(shared), uploads: app({}) }, /expected a service with the blueprint "files"/],
    [{ shop: app(shared), uploads: files({ folders }) }, /another folder with the name "shop"/],
    [{ shop: app({ sharedBy: 'uploads' }), uploads: files() }, /needs "dataPaths"/],
    [{ shop: app({ dataPaths: ['a'] }) }, /each node has its own files/],
    [{ shop: app({ scratchPaths: ['a'], dataPaths: ['a/b'] }, ['a']) }, /a\/b overlaps a/],
    [{ shop: app({ scratchPaths: ['../a'] }) }, /expected a directory in the release/],
    [{ shop: app({ phpRoot: '.', port: 80 }) }, /Shoal starts the web server/],
  ] as const)
    t.match(await findings(services), [expected]);
  t.same(await findings({ shop: app(shared), uploads: files() }), []);
});
