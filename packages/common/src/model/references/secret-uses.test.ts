import t from 'tap';
import type { Blueprint } from '../blueprint/blueprint.js';
import { createBlueprintSet } from '../blueprint/blueprint-set.js';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { parseSpec } from '../spec/parse-spec.js';
import { secretExposures, secretWarnings } from './secret-uses.js';

const web: Blueprint = {
  name: 'web',
  version: '1.0.0',
  description: 'A web server',
  parameters: {
    key: { type: 'string', description: 'Key', default: '', secret: true },
    hosts: { type: 'array', description: 'Hosts', default: [] },
    body: { type: 'string', description: 'Body', default: '' },
  },
  variables: { auth: 'Bearer {{ params.key }}', header: '{{ auth }}' },
  steps: [
    { type: 'file', id: 'open', path: '/a', content: '{{ header }}' },
    { type: 'file', id: 'closed', path: '/b', content: '{{ params["key"] }}', mode: '0640' },
    { type: 'file', id: 'other', path: '/c', content: 'params.key {{ params.body }}' },
    {
      type: 'exec',
      id: 'login',
      command: ['login', '{{ params.key }}'],
      environment: { KEY: '{{ params.key }}' },
    },
    { type: 'wait', id: 'ready', url: 'http://x/?k={{ auth }}' },
    {
      type: 'dropin',
      id: 'unit',
      unit: 'web.service',
      name: 'key',
      content: 'Environment=K={{ params.key }}',
    },
    { type: 'service', id: 'run' },
  ],
  process: { command: ['web', '--all', '{{ params | json }}'] },
};
const blueprints = createBlueprintSet([{ ...web, directory: '/b/web' }]);
const specOf = (params: string) =>
  `cluster: demo\nservices:\n  web:\n    blueprint: web\n    nodes: all\n    params: ${params}\n`;

t.test(
  'plain text for a secret parameter, and places where others can read secrets, are warned of',
  async (t) => {
    const exposed = [
      /step open: the file contains the secret parameter "key", and its mode 0644 lets every user on the host read it/,
      /step login: the command line contains the secret parameter "key": every user/,
      /step ready: the URL contains the secret parameter "key": access logs/,
      /step unit: the drop-in contains the secret parameter "key", and every user/,
      /the process's command line contains the secret parameter "key"/,
    ];
    const own = secretExposures(web);
    t.equal(own.length, exposed.length, own.join('\n'));
    for (const [index, pattern] of exposed.entries()) t.match(own[index], pattern);
    const warnings = (params: string) => secretWarnings(parseSpec(specOf(params), 's'), blueprints);
    const plain = await warnings('{ key: hunter2 }');
    t.equal(plain.length, 6);
    t.match(
      plain[0],
      /^services\.web\.params\.key is a secret, but the spec contains it as plain text; use \{ secret: NAME \}/,
    );
    t.notMatch(plain.join(), /hunter2/);
    t.equal((await warnings('{ key: { secret: a } }')).length, 5);
    t.match(
      (await warnings('{ body: { secret: a } }')).join('\n'),
      /step other: .*"body"/,
      'what is given as a secret counts as one',
    );
  },
);

t.test('plain text for a secret part of a parameter is warned of', async (t) => {
  const builtin = await loadBlueprints([builtinBlueprintsDir()]);
  const warnings = (password: string) => {
    const params = `{ image: app, registry: { username: ada, password: ${password} } }`;
    const spec = `cluster: c\nservices: { app: { blueprint: container, nodes: all, params: ${params} } }`;
    return secretWarnings(parseSpec(spec, 's'), builtin);
  };
  t.match(await warnings('hunter2'), [/^services\.app\.params\.registry\.password is a secret/]);
  t.same(await warnings('{ secret: a }'), []);
});

t.test('a private key in the spec is warned of, wherever it is and whatever the schema says', async (t) => {
  const builtin = await loadBlueprints([builtinBlueprintsDir()]);
  const warnings = async (blueprint: string, params: object) => {
    const spec = { cluster: 'c', services: { lb: { blueprint, nodes: 'all', params } } };
    return (await secretWarnings(parseSpec(JSON.stringify(spec), 's'), builtin)).filter((one) =>
      /plain text/.test(one),
    );
  };
  const [certificate, key] = ['-----BEGIN CERTIFICATE-----\nx\n', '-----BEGIN EC PRIVATE KEY-----\nMARK\n'];
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    const found = await warnings(blueprint, { tlsCertificate: certificate, tlsKey: key });
    t.same(
      found.map((one) => one.split(' ')[0]),
      ['services.lb.params.tlsKey'],
      blueprint,
    );
    t.match(await warnings(blueprint, { tlsCertificate: certificate + key }), [
      /params.tlsCertificate is a secret/,
    ]);
  }
  t.match(await warnings('adopted-nginx', { files: { '/etc/a.key': key } }), [/params.files is a secret/]);
  t.same(await warnings('nginx-lb', { tlsCertificate: certificate, tlsKey: '/etc/ssl/private/a.key' }), []);
});

t.test('tlsKey is a secret parameter, and no warning is left once it refers to a secret', async (t) => {
  const builtin = await loadBlueprints([builtinBlueprintsDir()]);
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    t.equal(builtin.get(blueprint)?.parameters['tlsKey']?.secret, true);
    const services = { lb: { blueprint, nodes: 'all', params: { tlsKey: { secret: 'key' } } } };
    t.same(await secretWarnings(parseSpec(JSON.stringify({ cluster: 'c', services }), 's'), builtin), []);
  }
});

t.test('a warning says that a secret is readable only if its value gets there', async (t) => {
  const builtin = await loadBlueprints([builtinBlueprintsDir()]);
  const secret = { secret: 'a' };
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    const warnings = (route: object) => {
      const sites = [
        { hosts: ['a.example'], backend: 'app', routes: [{ path: '/admin', backend: 'app', ...route }] },
      ];
      const params = { backends: { app: { servers: [{ address: '127.0.0.1:7000' }] } }, sites };
      const spec = { cluster: 'c', services: { lb: { blueprint, nodes: 'all', params } } };
      return secretWarnings(parseSpec(JSON.stringify(spec), 's'), builtin);
    };
    const rules = { passwords: { ops: secret }, requestHeaders: { Key: { text: ['Bearer ', secret] } } };
    t.strictSame(await warnings(rules), [], blueprint);
    const found = await warnings({ ...rules, path: secret });
    t.ok(found.length > 0);
    for (const text of found) t.match(text, /the file contains the secret parameter "sites.0.routes.0.path"/);
  }
});

t.test('a secret is followed through base64, and not into a step that is left out', async (t) => {
  const warnings = (step: object, params = '{ hosts: [{ name: a, key: { secret: a } }] }') => {
    const steps = [{ type: 'file', id: 'list', path: '/a', ...step }] as Blueprint['steps'];
    const own = createBlueprintSet([{ ...web, steps, process: {}, directory: '' }]);
    return secretWarnings(parseSpec(specOf(params), 's'), own);
  };
  t.strictSame(await warnings({ content: '{{ params.hosts | map: "name" }}' }), []);
  for (const user of ['', 'a', 'ab']) {
    const content = `{{ params.hosts[0].key | prepend: "${user}" | base64_encode }}`;
    t.match(await warnings({ content }), [/"hosts.0.key", and its mode 0644/]);
  }
  t.strictSame(await warnings({ content: '{{ params.hosts | json }}', when: "params.body != ''" }), []);
  t.strictSame(await warnings({ content: '{{ params.key }}' }, '{}'), [], "the parameter isn't set");
});
