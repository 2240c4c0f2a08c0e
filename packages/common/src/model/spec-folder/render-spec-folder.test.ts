import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import t from 'tap';
import { parse } from 'yaml';
import { parseYaml } from '../../base/config/yaml-document.js';
import { formatProblems, problemsError } from '../../base/errors/problems.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { renderSpecFolder } from './render-spec-folder.js';
import { specDirectory } from './spec-directory.js';

type Files = Readonly<Record<string, string | Buffer | { link: string }>>;

const web = 'services:\n  web:\n    blueprint: nginx\n    nodes: [a, b]\n';
const withParams = (params: string) => ({ 'services/web.yaml': `${web}    params: ${params}\n` });
const blueprint = (name: string) =>
  `name: ${name}\nversion: 1.2.0\ndescription: A test\nparameters: {}\nprocess: { command: [/bin/true] }\nsteps:\n  - { id: page, type: file, path: /srv/page, template: page }\n  - { id: run, type: service }\n`;

/** Renders `cluster.yaml` and these files, in a directory that messages call `d`. */
async function render(files: Files, environment?: string) {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-folder-'));
  try {
    for (const [name, content] of Object.entries({ 'cluster.yaml': 'cluster: shop\n', ...files }) as [
      string,
      Files[string],
    ][]) {
      const path = join(directory, name);
      await mkdir(dirname(path), { recursive: true });
      await (typeof content === 'object' && 'link' in content
        ? symlink(content.link, path)
        : writeFile(path, content));
    }
    return await renderSpecFolder({ ...specDirectory(directory), place: 'd' }, environment);
  } finally {
    await rm(directory, { recursive: true });
  }
}

async function refusal(files: Files, environment?: string): Promise<string> {
  const error = await render(files, environment).then(
    () => 'accepted',
    (thrown) => thrown,
  );
  return ShoalError.is(error) && error.code === 'invalid_input'
    ? formatProblems(error)
    : `not refused: ${error}`;
}

const paramsOf = async (files: Files) => parse((await render(files)).spec).services.web.params;

t.test('files, anchors and references become one readable text', async (t) => {
  const { spec } = await render({
    'cluster.yaml': '# Ours\nservices: { lb: { blueprint: haproxy, nodes: all } }\ncluster: shop\n',
    'services/b.yml': 'x-all: &all { blueprint: nginx, nodes: [a, b] }\nservices:\n  api: { <<: *all }\n',
    'services/a.yaml': `${web}    params: { body: !file files/page, more: !include more.json, key: { secret: k } }\n`,
    'services/empty.yaml': '# Nothing yet\n',
    'services/README.md': 'Ours',
    'services/.gitkeep': '',
    'services/a.yaml~': web,
    'files/page': '<p>\r\n\t{{ x }}\r\n</p>\r\n',
    'more.json': '{\n\t"list": [{"port": "80"}]\n}',
  });
  t.equal(
    spec,
    `cluster: shop
services:
  lb:
    blueprint: haproxy
    nodes: all
  web:
    blueprint: nginx
    nodes: [a, b]
    params:
      body: |
        <p>
        \t{{ x }}
        </p>
      more:
        list:
          - port: "80"
      key: {secret: k}
  api:
    blueprint: nginx
    nodes: [a, b]
`,
  );
  t.equal((await render({ 'cluster.yaml': spec })).spec, spec, 'it renders to itself');
});

t.test('any text and any key arrive unchanged', async (t) => {
  const pieces = ['', ' ', '\n', '\t', 'a', '#', ': ', '<<', '---', '\x1b', '\u00a0', '\r'];
  const texts = pieces.flatMap((a) => pieces.flatMap((b) => pieces.map((c) => a + b + c)));
  const keys = Object.fromEntries([...pieces, '__proto__', 'null', '1.0'].map((key) => [key, key]));
  const { spec } = await render(withParams(JSON.stringify({ texts, keys })));
  t.equal(
    JSON.stringify(parseYaml(spec, '').value),
    JSON.stringify({
      cluster: 'shop',
      services: { web: { blueprint: 'nginx', nodes: ['a', 'b'], params: { texts, keys } } },
    }),
  );
});

t.test('an overlay merges mappings, replaces other values, and removes with null', async (t) => {
  const files = {
    'services/web.yaml': `${web}    params: &p { a: 1, b: { c: 2, d: 3 }, e: [1, 2], f: { g: 1 } }\n  twin: { blueprint: nginx, nodes: all, params: *p }\n  debug: { blueprint: nginx, nodes: all }\n`,
    'environments/prod.yaml':
      'cluster: prod\nservices:\n  debug: ~\n  web:\n    params: { b: { c: null, z: 9 }, e: [null], f: x }\n',
    'environments/test.yaml': '',
  };
  const { cluster, services } = parse((await render(files, 'prod')).spec);
  t.strictSame([cluster, ...Object.keys(services)], ['prod', 'web', 'twin']);
  t.strictSame(services.web.params, { a: 1, b: { d: 3, z: 9 }, e: [null], f: 'x' });
  t.strictSame(services.twin.params, { a: 1, b: { c: 2, d: 3 }, e: [1, 2], f: { g: 1 } });
  t.match((await render(files, 'test')).spec, /^cluster: shop\n.*debug:/s);
  const overlaid = (text: string) => refusal({ ...files, 'environments/prod.yaml': text }, 'prod');
  t.match(
    await overlaid('services:\n  web:\n    # count: 2\nnull: 1\n'),
    /^d\/environments\/prod.yaml:2:3: services.web: has no value/,
  );
  t.match(
    await overlaid('services:\n  debgu: null\n'),
    /prod.yaml:2:3: .*nothing to remove; did you mean "debug"/,
  );
  t.match(
    await overlaid('services:\n  wbe: { count: 2 }\n'),
    /^d\/environments\/prod.yaml:2:\d+: .*blueprint/,
  );
  t.match(await overlaid('services:\n  web: { cuont: 2 }\n'), /^d\/environments\/prod.yaml:2:10: .*"count"/);
});

t.test('a wrong or missing environment never gives the base', async (t) => {
  const base = { 'services/web.yaml': web };
  const files = { ...base, 'environments/production.yaml': '', 'environments/staging.yaml': '' };
  t.equal(await refusal(files), 'd has environments: production, staging');
  t.match(await refusal(files, 'prodution'), /no environment "prodution".*did you mean "production"/);
  for (const name of ['', '../cluster', 'Production']) t.match(await refusal(files, name), /no environment/);
  t.match(await refusal(base, 'production'), /no environment "production" in d\/environments; none exist/);
  t.match(await refusal({ ...base, 'enviroment/production.yaml': '' }), /did you mean "environments"/);
  t.match(
    await refusal({ ...base, 'environments/production/a.yaml': '' }),
    /only have files named NAME.yaml/,
  );
  t.match(await refusal({ ...files, 'environments/staging.yml': '' }, 'staging'), /staging.yml also exists/);
  t.match(
    await refusal({ ...files, 'environments/stagin.sops.yaml': '' }, 'staging'),
    /did you mean "staging"/,
  );
});

t.test('what is defined twice or misplaced is refused', async (t) => {
  t.equal(
    await refusal({ 'services/a.yaml': web, 'services/b.yaml': `cluster: shop\n${web}` }),
    'd/services/b.yaml:1:1: cluster is already defined in d/cluster.yaml:1\nd/services/b.yaml:3:3: services.web is already defined in d/services/a.yaml:2',
  );
  t.match(await refusal({ 'services/web.yaml.txt': web }), /web.yaml.txt: services\/ can only have/);
  t.match(await refusal({ 'Services/web.yaml': web }), /did you mean "services"/);
  t.match(await refusal({ 'services/web.yaml': '- a' }), /^d\/services\/web.yaml:1:1: expected a mapping/);
  t.match(
    await refusal({ 'services/web.yaml': 'services: [a]' }),
    /web.yaml:1:11: services: expected a mapping/,
  );
  t.match(
    await refusal({ 'services/a.yaml': web, 'services/b.yaml': 'web: {}' }),
    /^d\/services\/b.yaml:1:1: unknown key "web"/,
  );
  t.match(await refusal(withParams('{ a: !!set { b } }')), /web.yaml:5:\d+: .*remove the tag/);
});

t.test('links and references stay in the folder', async (t) => {
  const page = withParams('{ body: !file page }');
  const inside = { page: { link: 'to/../a/page' }, to: { link: 'files/a' }, 'files/a/page': 'Hello' };
  t.strictSame(await paramsOf({ ...page, ...inside }), { body: 'Hello' });
  for (const link of ['../other', '/srv/other', 'services/../../other'])
    t.equal(
      await refusal({ ...page, page: { link } }),
      "d/services/web.yaml:5:27: !file: the link d/page leads out of the spec's folder",
    );
  for (const path of ['../other', '/srv/other'])
    t.match(await refusal(withParams(`{ a: !include ${path} }`)), /other leads out/);
  t.match(await refusal({ services: { link: '..' } }), /the link d\/services leads out/);
  t.match(await refusal({ ...page, page: { link: 'page' } }), /more than 20 links/);
  t.match(
    await refusal({ ...withParams('{ a: !file .git/config }'), '.git/config': '' }),
    /\.git doesn't exist/,
  );
  t.match(await refusal({ ...page, pages: '' }), /:5:27: !file: d\/page doesn't exist; did you mean "pages"/);
  t.match(await refusal({ ...page, 'page/a': '' }), /d\/page is a folder; expected a file/);
  const list = async () => [{ name: 'cluster.yaml', kind: 'submodule', size: 0 } as const];
  await t.rejects(renderSpecFolder({ place: '', list, read: () => Promise.reject() }), /is a Git submodule/);
});

t.test('binary, huge and endless content is refused', async (t) => {
  const page = withParams('{ body: !file page }');
  t.match(
    await refusal({ ...page, page: Buffer.from([0x89, 0x50, 0, 1]) }),
    /web.yaml:5:27: .*d\/page:1:\d: .* UTF-8 text/,
  );
  t.match(
    await refusal({ ...page, page: 'version https://git-lfs.github.com/spec/v1\n' }),
    /pointer of Git LFS/,
  );
  t.match(await refusal({ ...page, page: 'a'.repeat(2 ** 21 + 1) }), /d\/page is larger than 2 MiB/);
  t.match(await refusal({ ...page, page: 'a'.repeat(900_000) }), /a spec can have at most 900000/);
  const often = withParams(`{ a: [${'!file page, '.repeat(1000)}] }`);
  t.match(await refusal({ ...often, page: 'a'.repeat(500_000) }), /web.yaml:5:\d+: the spec gets too large/);
  const many = Object.fromEntries([1, 2, 3, 4, 5].map((n) => [`${n}.sops.yaml`, 'a'.repeat(2_000_000)]));
  t.match(await refusal({ ...many, 'services/web.yaml': web }), /at most 2000 files and folders, with 8 MiB/);
  for (const of of [(list: string) => `[${list}]`, (list: string) => `{ <<: [${list}] }`]) {
    const levels = Array.from(
      { length: 12 },
      (_, n) => `x-${n + 1}: &a${n + 1} ${of(`*a${n}, `.repeat(9))}\n`,
    );
    t.match(
      await refusal({ 'services/bomb.yaml': `x-0: &a0 { a: 1 }\n${levels.join('')}` }),
      /too many aliases/,
    );
  }
  t.match(await refusal(withParams('&self { a: *self }')), /web.yaml:5:\d+: nested too deeply/);
  t.match(
    await refusal({ ...withParams('!include a.yaml'), 'a.yaml': 'a: !include a.yaml' }),
    /^d\/a.yaml:1:4: !include .*only works/,
  );
});

t.test('an environment brings the blueprints that it uses, and its own secrets last', async (t) => {
  const rendered = await render(
    {
      'services/shop.yaml':
        'services: { shop: { blueprint: shop, nodes: all }, old: { blueprint: spare@1.0.0, nodes: all } }',
      'blueprints/shop/blueprint.yaml': blueprint('shop'),
      'blueprints/shop/templates/page': 'Hello',
      'blueprints/shop/notes.txt': '',
      'blueprints/spare/blueprint.yaml': blueprint('spare'),
      'blueprints/spare/templates': { link: '../shop/templates' },
      '.sops.yaml': 'creation_rules: []',
      'shared.sops.yaml': 'all',
      'environments/a.yaml': '',
      'environments/a.sops.yaml': 'only a',
      'environments/b.yaml': '',
      'environments/b.sops.json': 'only b',
    },
    'a',
  );
  t.match(rendered.spec, /blueprint: shop@1\.2\.0\n.*blueprint: spare@1\.0\.0\n/s);
  t.strictSame(rendered.blueprints, [
    { file: 'd/blueprints/shop', files: { 'blueprint.yaml': blueprint('shop'), 'templates/page': 'Hello' } },
  ]);
  t.strictSame(rendered.secretFiles, [
    { file: 'd/shared.sops.yaml', text: 'all' },
    { file: 'd/environments/a.sops.yaml', text: 'only a' },
  ]);
  const misnamed = {
    'services/web.yaml': web,
    'blueprints/a/blueprint.yaml': blueprint('b'),
    'blueprints/a/templates/page': '',
  };
  t.match(await refusal(misnamed), /d\/blueprints\/a has the blueprint "b"/);
});

t.test('positions in the rendered text lead to the files', async (t) => {
  const { spec, file, locate, locateError } = await render(
    {
      'services/web.yaml':
        'x-a: &a\n  blueprint: nginx\nservices:\n  web:\n    <<: *a\n    nodes: [a, b]\n    params: { port: 1, more: !include more.json }\n',
      'environments/prod.yaml': '\nservices: { web: { params: { port: 2 } } }\n',
      'more.json': '{\n"deep": true\n}',
    },
    'prod',
  );
  const document = parseYaml(spec, file);
  const at = (...path: (string | number)[]) => document.positionOf(['services', 'web', ...path]);
  const warning = (...path: (string | number)[]) =>
    locate(`${file}:${at(...path).line}:${at(...path).column}: odd`);
  t.equal(warning('blueprint'), 'd/services/web.yaml:2:14: odd');
  t.equal(warning('nodes', 1), 'd/services/web.yaml:6:16: odd');
  t.equal(warning('params', 'port'), 'd/environments/prod.yaml:2:36: odd');
  t.equal(warning('params', 'more', 'deep'), 'd/more.json:2:9: odd');
  t.match(
    locateError(problemsError([{ message: 'lacks', path: '/services/web', position: at() }], 'spec-invalid')),
    {
      reason: 'spec-invalid',
      message: 'd/services/web.yaml:5:5: lacks',
      problems: [{ position: { file: 'd/services/web.yaml', line: 5, column: 5 } }],
    },
  );
});

t.test('a key that an empty overlay should have set is reported at the overlay', async (t) => {
  const files = (overlay: string) => ({ 'cluster.yaml': web, 'environments/live.yaml': overlay });
  for (const empty of ['', '# Nothing yet\n'])
    t.match(
      await refusal(files(empty), 'live'),
      /^d\/environments\/live.yaml:\d:1: this file is empty: missing key "cluster"/,
    );
  await t.rejects(render(files('rollout: {}'), 'live'), {
    name: 'ShoalError',
    hint: /in d\/environments\/live.yaml, or in a shared/,
  });
  await t.resolves(render({ 'services/web.yaml': web, 'environments/live.yaml': '' }, 'live'));
});

const including = (name: string, text: string) => ({ ...withParams(`!include ${name}`), [name]: text });

t.test('included JSON can have comments, whatever its name', async (t) => {
  const json = `// The "gateway
{
\t// TODO: check the token, always
\t"auth": { "url": "https://a.example/*x*/", "on": true /* for now */ }, // why
\t/* "old": 1,
\t*/ "roles": [ // "admin",
\t\t"a\\"//,]", ],
} // end`;
  const expected = { auth: { url: 'https://a.example/*x*/', on: true }, roles: ['a"//,]'] };
  for (const name of ['k.json', 'k.JSONC', 'k.conf', 'k'])
    for (const text of [json, `\uFEFF${json.replaceAll('\n', '\r\n')}`])
      t.strictSame(await paramsOf(including(name, text)), expected, name);
  t.match(
    await refusal(including('k.json', '{ /* a\nb */ "a": 1,\n"a": 2 }')),
    /^d\/k.json:3:1: duplicate key/,
  );
});

t.test('YAML in a file named .json keeps its meaning', async (t) => {
  const text = "{ # why\n a: https://a.example/*, 'b': [/*, /x/*/], c: 0x10, d: 12345678901234567890, }";
  const expected = { a: 'https://a.example/*', b: ['/*', '/x/*/'], c: 16, d: 1.2345678901234567e19 };
  t.strictSame(await paramsOf(including('k.json', text)), expected);
});

t.test('a comment of JSON is refused where the text is YAML', async (t) => {
  const json = '{\n      // why\n      "auth": {} }';
  t.match(await refusal(including('k.yaml', json)), /^d\/k.yaml:2:7: .*start no comment/);
  t.match(await refusal(including('k.json', json.replace('{}', 'on'))), /^d\/k.json:2:7: .*start no comment/);
  t.match(await refusal(withParams(json)), /^d\/services\/web.yaml:6:7: .*start no comment/);
});
