import { join } from 'node:path';
import {
  balancersOf,
  checkPorts,
  checkSpec,
  loadBlueprints,
  namedNodes,
  parseSpec,
  parseYaml,
  ruleBypasses,
  runBlueprintChecks,
  ShoalError,
  type Spec,
  secretWarnings,
  sharedUserWarnings,
  withLogins,
} from '@shoal/common';
import t from 'tap';
import { parse } from 'yaml';
import { root } from '../runner/repository.js';
import { manual, type Page, parsePage } from './manual-pages.js';
import { faults } from './schema-faults.js';

type Mapping = Readonly<Record<string, unknown>>;

const blueprints = await loadBlueprints([join(root, '.blueprints'), join(root, 'examples/blueprints')]);
const names = [...new Set(blueprints.list().map(({ name }) => name))];

/** Keys of files that aren't specs, settings or blueprints: a request for a license. */
const otherFormats = ['customer'];

/** A cluster with the nodes, locations, secrets and certificates that a spec names. */
function clusterFor(spec: Spec, text: string) {
  const named = (key: string) =>
    [...text.matchAll(new RegExp(`"${key}":"(.+?)"`, 'g'))].map(([, name = '']) => name);
  const perSite = Object.values(spec.services).flatMap((service) => Object.keys(service.perSite ?? {}));
  const sites = new Set(['default', ...named('site'), ...perSite, ...(spec.rollout?.order ?? [])]);
  const nodes = [
    ...[...namedNodes(spec)].map((name) => ({ name, site: 'default' })),
    ...[...sites].map((site) => ({ name: `in-${site}`, site })),
  ];
  return {
    nodes: nodes.map((node, index) => ({ ...node, address: `10.0.0.${index + 1}` })),
    secrets: { names: named('secret'), howToSet: () => '' },
    certificates: { known: [], hidden: new Set(named('certificate')), now: 0, running: [] },
  };
}

/** What the controller would refuse, or warn of. A part of a spec may lack what the rest would have. */
async function specMistakes(value: Mapping, hasAllParams = true): Promise<string[]> {
  const whole = { cluster: 'shoal', services: {}, ...value };
  const text = JSON.stringify(whole);
  try {
    const [spec, document] = [parseSpec(text, 'spec'), parseYaml(text, 'spec')];
    const cluster = clusterFor(spec, text);
    checkSpec(spec, blueprints, cluster, document);
    if (hasAllParams) await runBlueprintChecks(spec, blueprints, cluster.nodes, document);
    await checkPorts(spec, blueprints, cluster.nodes, document);
    const warnings = [
      ...(await secretWarnings(withLogins(spec, blueprints), blueprints)),
      ...ruleBypasses(balancersOf({ spec, blueprints }, cluster.nodes)).map(({ text }) => text),
      ...sharedUserWarnings(spec, blueprints, cluster.nodes),
    ];
    return [...faults('cluster', whole), ...warnings];
  } catch (thrown) {
    const { problems, message } = ShoalError.from(thrown);
    const messages = problems.length === 0 ? [message] : problems.map((problem) => problem.message);
    return messages.filter(
      (one) => 'cluster' in value || !/missing parameter|unknown (service|signing key)/.test(one),
    );
  }
}

/** With the uploads that the page's commands deploy. */
function deployed(value: Mapping, page: Page): Mapping {
  const services = Object.entries(value['services'] as Spec['services']).map(([name, service]) => {
    const params = { ...service.params, upload: `${name}@sha256:${'a'.repeat(64)}` };
    return [name, page.text.includes(`shoal deploy ${name} `) ? { ...service, params } : service];
  });
  return { ...value, services: Object.fromEntries(services) };
}

/** The mistakes of a block for each thing that it could be. */
async function* readings(value: Mapping, page: Page): AsyncGenerator<string[]> {
  if ('services' in value) return yield await specMistakes(deployed(value, page));
  if (Object.values(value).every((service) => typeof service === 'object' && 'blueprint' in (service ?? {})))
    return yield await specMistakes({ services: value });
  yield faults('controller', value);
  yield faults('controller', { sso: value }).filter((fault) => fault !== '/sso required');
  yield faults('agent', value);
  yield faults('blueprint', value).filter((fault) => 'version' in value || fault !== ' required');
  yield await specMistakes(value);
  // Parameters without their service must fit a blueprint that the page names.
  for (const blueprint of names.filter((name) => new RegExp(`\\b${name}\\b`, 'i').test(page.text))) {
    const nodes = ['a', 'b', 'c'];
    yield await specMistakes({ services: { one: { blueprint, nodes, ...value } } }, false);
    yield await specMistakes({ services: { one: { blueprint, nodes, params: value } } }, false);
  }
}

async function mistakesOn(page: Page): Promise<string[]> {
  const found: string[] = [];
  for (const { code } of page.blocks.filter(({ language }) => language === 'yaml')) {
    const value: Mapping = parse(code.replace(/(?<=sha256: )[A-Z_]+/, 'a'.repeat(64)), { merge: true }) ?? {};
    if (otherFormats.some((key) => key in value)) continue;
    const tried: string[][] = [];
    for await (const mistakes of readings(value, page)) {
      tried.push(mistakes);
      if (mistakes.length === 0) break;
    }
    if (tried.at(-1)?.length !== 0)
      found.push(`${page.path}: ${code.split('\n')[0]} ${[...new Set(tried.flat())].join(' | ')}`);
  }
  return found;
}

t.test(
  'every YAML block of the manual is valid as a spec, settings or a blueprint, or as a part of one',
  async (t) => {
    const count = manual.flatMap(({ blocks }) => blocks).filter(({ language }) => language === 'yaml').length;
    t.ok(count > 50, `${count} blocks`);
    t.strictSame((await Promise.all(manual.map(mistakesOn))).flat(), []);
  },
);

t.test('wrong blocks would be found', async (t) => {
  for (const code of [
    'services: { web: { blueprint: nginx, nodes: all, params: { prot: 80 } } }',
    'web: { blueprint: ngnix, nodes: all }',
    'services: { a: { blueprint: nginx, nodes: all }, b: { blueprint: nginx, nodes: all } }',
    'params: { listenPort: high }',
    'rollout: { strategy: fast }',
    'http: { tls: "on" }',
  ])
    t.equal(
      (await mistakesOn(parsePage('made-up.md', `HAProxy\n\`\`\`yaml\n${code}\n\`\`\``))).length,
      1,
      code,
    );
});
