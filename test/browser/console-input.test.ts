import { builtinBlueprintsDir, type JsonSchema, loadBlueprints } from '@shoal/common';
import { schemaAt } from '@shoal/common/words';
import { test } from 'tap';
import { loadLogic } from './console-logic.js';

interface Logic {
  withoutFlags(hint: string): string;
  looksSecret(text: string): boolean;
  storedLines(original: string, text: string): { lines: unknown[]; isPartial: boolean };
  restoredText(original: string, lines: unknown[]): string;
  cleaningFor(schema: JsonSchema, label: string): (text: string) => string;
  toInput(schema: JsonSchema, value: unknown): unknown;
  withoutSecretParams(subject: object, draft: object): { entered: { params: unknown[] } };
}

const logic = await loadLogic<Logic>([
  'data/lib/field-mistakes',
  'data/drafts/secret-text',
  'data/drafts/stored-lines',
  'changes/forms/cleaning',
  'changes/forms/inputs',
  'changes/forms/service-draft',
]);
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

function schemaOf(place: string): JsonSchema {
  const [name = '', ...path] = place.split('.');
  const schema = schemaAt({ type: 'object', properties: blueprints.get(name)?.parameters }, path);
  if (schema === undefined) throw new Error(`No parameter ${place}`);
  return schema;
}

test('secrets are recognized by their looks', async (t) => {
  const secrets = [
    'postgres://app:sesame@db/app',
    'https://hooks.example/services/T0/B0/x',
    'https://files.example/app.tgz?sig=abc',
    'Bearer abcdefghij',
    'DB_PASSWORD=sesame',
    '{"apiKey": "x"}',
    'run --token x',
    'aB3dE6gH9jK2mN5pQ8sT1v',
  ];
  const others = [
    'https://files.example/shop-1.2.3.tar.gz',
    'ops@shop.example',
    '{ secret: db }',
    `shop:1.2@sha256:${'a1'.repeat(32)}`,
    'rotates the password',
  ];
  t.same([...secrets, ...others].filter(logic.looksSecret), secrets);
});

test('an edited spec is stored without new or old secrets', async (t) => {
  const original = 'a:\n  password: sesame0\n';
  for (const added of [
    '  adminPassword: sesame',
    '  passwords:\n    ops: sesame',
    '  passwords: { ops: sesame }',
    '  environment:\n\n# note\n    A: sesame',
    '  tokens:\n  - sesame',
    '  tokens:\n  - name: sesame',
    '  url: https://ops:sesame@shop.example',
    '  # password: sesame',
    '  command:\n    - --password\n    - sesame',
    '  text: |\n    -----BEGIN PRIVATE KEY-----\n    sesame\n    -----END PRIVATE KEY-----',
  ]) {
    const { lines, isPartial } = logic.storedLines(original, `${original}b:\n${added}\n  port: 81`);
    t.same([lines.join().includes('sesame'), isPartial, lines.at(-1)], [false, true, '  port: 81'], added);
  }
  const text = `${original}  token: { secret: api }\n  port: 81\n`;
  const { lines, isPartial } = logic.storedLines(original, text);
  t.same([logic.restoredText(original, lines), isPartial], [text, false]);
});

test('a parameter is stored unless it holds a secret', async (t) => {
  const isStored = (name: string, key: string, value: unknown) => {
    const params = [[key, logic.toInput(schemaOf(`${name}.${key}`), value)]];
    return (
      logic.withoutSecretParams({ blueprint: blueprints.get(name) }, { entered: { params } }).entered.params
        .length > 0
    );
  };
  t.notOk(isStored('app', 'environment', { A: 'sesame' }));
  t.notOk(isStored('app', 'environment', { secret: 'sesame' }));
  t.notOk(isStored('haproxy', 'sites', [{ passwords: { ops: 'sesame' } }]));
  t.ok(isStored('haproxy', 'sites', [{ hosts: ['shop.example'], passwords: { ops: { secret: 'ops' } } }]));
  t.ok(isStored('app', 'sha256', 'a1'.repeat(32)));
});

test('parameters are cleaned by what they hold', async (t) => {
  const typed = '\u00a0bücher.example ';
  const [host, trimmed] = ['xn--bcher-kva.example', 'bücher.example'];
  for (const [place, label, expected] of [
    ['haproxy.sites.0.hosts.0', 'Host name 1', host],
    ['haproxy.sites.0.redirect', 'Redirect', host],
    ['dns-failover.names.0', 'Name 1', host],
    ['keycloak.internalName', 'Internal name', host],
    ['app.url', 'URL', host],
    ['app.sha256', 'SHA256', trimmed],
    ['keycloak.database.user', 'User', trimmed],
    ['app.environment.A', 'Value 1', typed],
    ['keycloak.adminPassword', 'Admin password', typed],
    ['haproxy.extraConfig', 'Extra config', typed],
  ] as const)
    t.equal(logic.cleaningFor(schemaOf(place), label)(typed), expected, place);
});

test('a hint has no flags, except in a whole command', async (t) => {
  const cases = {
    'Agree to them (--agree-terms).': 'Agree to them.',
    'Finish that rollout first, or use --force.': 'Finish that rollout first.',
    'Only SSH and HTTPS are allowed. Give the login with --user and --token-file.':
      'Only SSH and HTTPS are allowed.',
    'Choose a node with --node.': '',
    'It failed. Repair it with: shoal drift --repair': 'It failed. Repair it with: shoal drift --repair',
  };
  for (const [hint, shown] of Object.entries(cases)) t.equal(logic.withoutFlags(hint), shown);
});
