import { basename, join } from 'node:path';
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
  withImplied,
} from '@shoal/common';
import t from 'tap';
import { parse } from 'yaml';
import { type Block, fileOf, placeOf } from '../manual/blocks.js';
import { withFragment } from '../manual/fragments.js';
import { sceneOf } from '../manual/scene.js';
import { root } from '../runner/repository.js';
import { manual, type Page, parsePage } from './manual-pages.js';
import { faults } from './schema-faults.js';

const blueprints = await loadBlueprints([join(root, '.blueprints'), join(root, 'examples/blueprints')]);

/** Parts of spec folders and requests for licenses, which the pages' commands check, and other programs' files. */
const otherFiles = /(^|\/)(services|environments)\/|secrets|request|license|\.yml$|^\/etc\/(?!shoal\/)/;

const allOf = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, name = '']) => name);

/** A cluster with the nodes and locations that a spec names, and the secrets and certificates that its page creates. */
function clusterFor(spec: Spec, page: Page, isWhole: boolean) {
  const named = (key: string) => allOf(JSON.stringify(spec), new RegExp(`"${key}":"(.+?)"`, 'g'));
  const perSite = Object.values(spec.services).flatMap((service) => Object.keys(service.perSite ?? {}));
  const sites = new Set(['default', ...named('site'), ...perSite, ...(spec.rollout?.order ?? [])]);
  const nodes = [
    ...[...new Set(['web-1', 'web-2', 'web-3', ...namedNodes(spec)])].map((name) => ({
      name,
      site: 'default',
    })),
    ...[...sites].slice(1).map((site) => ({ name: `in-${site}`, site })),
  ];
  const secrets = [...(spec.create?.secrets ?? []), ...allOf(page.text, /shoal secret set ([\w.-]+)/g)];
  const certificates = [
    ...Object.keys(spec.create?.certificates ?? {}),
    ...allOf(page.text, /shoal certificate add ([\w.-]+)/g),
  ];
  return {
    nodes: nodes.map((node, index) => ({ ...node, address: `10.0.0.${index + 11}` })),
    secrets: { names: isWhole ? secrets : named('secret'), howToSet: () => 'the page must create it' },
    certificates: {
      known: [],
      hidden: new Set(isWhole ? certificates : named('certificate')),
      now: 0,
      running: [],
    },
  };
}

/** With the uploads that the page's `shoal deploy` commands add. */
function deployed(text: string, page: Page): string {
  const commands = page.text + sceneOf(page.path).setup;
  const services: Spec['services'] = parse(text).services ?? {};
  return Object.entries(services)
    .filter(([name, { params }]) => commands.includes(`shoal deploy ${name} `) && !params?.['url'])
    .reduce((spec, [name, { blueprint, params }]) => {
      const file = blueprint === 'app' && !params?.['command'] ? name : `${name}.tar.gz`;
      return withFragment(spec, ['services', name, 'params'], `upload: ${file}@sha256:${'a'.repeat(64)}`);
    }, text);
}

/** What the controller would refuse, or warn of. */
async function specMistakes(printed: string, page: Page, isWhole: boolean): Promise<string[]> {
  const text = deployed(printed, page);
  const [spec, document] = [parseSpec(text, 'spec'), parseYaml(text, 'spec')];
  const cluster = clusterFor(spec, page, isWhole);
  checkSpec(spec, blueprints, cluster, document);
  await runBlueprintChecks(spec, blueprints, cluster.nodes, document);
  await checkPorts(spec, blueprints, cluster.nodes, document);
  return [
    ...(spec.cluster === 'shoal' ? [] : ['a new cluster is named "shoal"']),
    ...faults('cluster', parse(text, { merge: true })),
    ...(await secretWarnings(withImplied(spec, blueprints), blueprints)),
    ...ruleBypasses(balancersOf({ spec, blueprints }, cluster.nodes)).map(({ text }) => text),
    ...sharedUserWarnings(spec, blueprints, cluster.nodes),
  ];
}

/** The file's name says what it must be. */
async function fileMistakes(file: string, text: string, page: Page, isWhole: boolean): Promise<string[]> {
  const [name, value] = [basename(file, '.yaml'), parse(text, { merge: true }) ?? {}];
  if (name === 'controller' || name === 'agent') return faults(name, value);
  if (name === 'alerts') return faults('controller', { alerts: value });
  if (name === 'blueprint') return faults(name, value).filter((fault) => isWhole || fault !== ' required');
  const isInFolder = page.blocks.some((block) => fileOf(block)?.startsWith(join(file, '../services/')));
  // Only manual-examples has a controller that can take the page's own blueprint.
  const hasOwnBlueprint = allOf(text, /blueprint: ([\w-]+)/g).some((one) =>
    page.blocks.some((block) => fileOf(block) === `${one}/blueprint.yaml`),
  );
  return otherFiles.test(file) || isInFolder || hasOwnBlueprint
    ? []
    : await specMistakes(text, page, isWhole);
}

/** A fragment goes into the nearest whole file above it, after the earlier fragments of its section. */
async function blockMistakes(block: Block, page: Page): Promise<string[]> {
  const file = fileOf(block) ?? placeOf(block)?.file;
  if (file === undefined) return ['the first line must be "# FILE", "# In FILE" or "# In FILE, under PATH"'];
  const above = page.blocks.slice(0, page.blocks.indexOf(block) + 1);
  const start = above.findLastIndex((one) => fileOf(one) === file);
  // Without one, the fragment must fit any cluster's file.
  let text = above[start]?.code ?? (file === 'cluster.yaml' ? 'cluster: shoal\nservices: {}' : '');
  for (const one of above.slice(start + 1)) {
    const place = placeOf(one);
    // Numbered steps build on each other, and so do the sections about settings. Others are often alternatives.
    const isKept =
      one.section === block.section || /^\d+\. /.test(one.section) || file.startsWith('/etc/shoal/');
    if (place?.file === file && isKept) text = withFragment(text, place.path, one.code);
  }
  return await fileMistakes(file, text, page, above[start] === block);
}

const messagesOf = ({ problems, message }: ShoalError) =>
  problems.length === 0 ? [message] : problems.map((problem) => problem.message);

async function mistakesOn(page: Page): Promise<string[]> {
  const found: string[] = [];
  for (const block of page.blocks.filter(({ language }) => language === 'yaml')) {
    const mistakes = await blockMistakes(block, page).catch((thrown) => messagesOf(ShoalError.from(thrown)));
    if (mistakes.length > 0) found.push(`${page.path}, "${block.heading}": ${mistakes.join(' | ')}`);
  }
  return found;
}

t.test('every YAML block of the manual is valid in the place that its first line names', async (t) => {
  const count = manual.flatMap(({ blocks }) => blocks).filter(({ language }) => language === 'yaml').length;
  t.ok(count > 50, `${count} blocks`);
  t.strictSame((await Promise.all(manual.map(mistakesOn))).flat(), []);
});

t.test('wrong blocks would be found', async (t) => {
  const spec = (params: string) =>
    `# cluster.yaml\ncluster: shoal\nservices: { web: { blueprint: nginx, nodes: all, params: { ${params} } } }`;
  for (const [code, expected] of [
    ['rollout: { strategy: canary }', 'the first line'],
    [spec('').replace('cluster: shoal\n', ''), '"cluster"'],
    [spec('prot: 80'), 'prot'],
    [spec('body: { secret: text }'), 'unknown secret'],
    [spec('tlsCertificate: { certificate: shop }').replace('nginx', 'haproxy'), 'unknown certificate'],
    ['# In cluster.yaml, under services.web\nlistenPort: 80', 'listenPort'],
    ['# In cluster.yaml, under services.shop.params\nlistenPort: 80', 'missing key'],
    ['# In cluster.yaml, under services\nsecond: { blueprint: nginx, nodes: all }', 'second'],
    ['# In /etc/shoal/controller.yaml\nhttp: { tls: "on" }', '/http/tls'],
  ] as const) {
    const text = [spec(''), code].map((one) => `\`\`\`yaml\n${one}\n\`\`\`\n`).join('');
    t.match(await mistakesOn(parsePage('made-up.md', text)), [expected], expected);
  }
});
