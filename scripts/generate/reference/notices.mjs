import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { features } from '../../../packages/controller/dist/features.js';
import { code, escaped, table } from './markdown.mjs';
import { noticeMismatches } from './notice-mismatches.mjs';
import { read, root } from './sources.mjs';

const folder = 'scripts/generate/reference/';
const rulesFile = 'deploy/prometheus/shoal-alerts.yml';
const sections = parse(read(`${folder}notices.yaml`));
const services = parse(read(`${folder}service-warnings.yaml`));
const entries = Object.values(sections).flatMap(Object.entries);
const rules = parse(read(rulesFile)).groups.flatMap((group) => group.rules.filter(({ alert }) => alert));
const { alertCodes } = features;

/** The product's sources below a folder, as one text. */
function sourcesIn(path) {
  return readdirSync(join(root, path), { recursive: true })
    .filter((file) => /\.(ts|py)$/.test(file) && !/\.test\.|\btest_|generated\/|notice-code\.ts/.test(file))
    .map((file) => read(join(path, file)))
    .join('\n');
}

const mismatches = noticeMismatches({
  entries,
  codes: read('packages/common/src/api/notice-code.ts').match(/(?<=\| ')[a-z-]+/g),
  alerts: Object.keys(alertCodes),
  rules: rules.map(({ alert }) => alert),
  sources: ['common', 'controller', 'console'].map((name) => sourcesIn(`packages/${name}/src`)).join('\n'),
  services: services.map((service) => ({ ...service, sources: sourcesIn(service.from) })),
  warningBlueprints: readdirSync(join(root, 'blueprints'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => `blueprints/${name}`)
    .filter((path) => sourcesIn(path).includes('Shoal-Warning')),
});
if (mismatches.length > 0)
  throw new Error(`Update notices.yaml or service-warnings.yaml in ${folder}:\n${mismatches.join('\n')}`);

const link = (heading) => `[${heading}](#${heading.toLowerCase().replaceAll(' ', '-')})`;
const quote = (text) => escaped(text.replaceAll('|', ''));

function entryBlocks([name, { shows, means, remedy }]) {
  const quotes = shows.map((text) => `> ${quote(text)}`).join('\n>\n');
  return [`### ${name}`, quotes, means, `**What to do:** ${remedy}`];
}

function serviceBlocks({ title, text = [], warnings }) {
  const rows = Object.entries(warnings).map(([shown, advice]) => [quote(shown), advice]);
  return [`### ${title}`, table(['warning', 'meaning and remedy'], rows), text].flat();
}

function ruleRow({ alert, for: delay = '', labels, annotations }) {
  const related = entries.filter(([, entry]) => entry.rules?.includes(alert)).map(([name]) => link(name));
  const summary = escaped(annotations.summary.replaceAll(/\{\{.*?\}\}/g, '…'));
  return [code(alert), summary, labels.severity, delay, related.join(', ')];
}

export const title = 'Notices and alerts';
export const source = `${code(`${folder}notices.yaml`)} and ${code('service-warnings.yaml')}`;
export const blocks = [
  `A **notice** is a message in \`shoal status\` or the console about something that needs your attention. If its severity
is \`critical\` or \`warning\`, the controller also [sends it to your chat, e-mail or Alertmanager](docs/guides/alerts.md) as an **alert**. For the error of a
command, see [Error reasons](docs/reference/errors.md).`,
  `To find an entry, search this page for a few words of the message. \`…\` stands for names and numbers. Each heading is the
notice's \`code\`, as in \`shoal status --json\` and in webhooks. Codes are stable, but messages may change. Alertmanager
gets the code in another spelling: \`errors-high\` becomes \`ShoalErrorsHigh\`.`,
  `In \`shoal status\`, a critical notice begins with \`problem\`, and others with \`warning\`. A line that begins with \`cause\`
names [where a fault starts](docs/reference/topology.md#causes), so deal with it first. You don't have to acknowledge
notices: they end when their cause does, unless the entry says otherwise.`,
  [...Object.keys(sections), 'Warnings of blueprints', 'Prometheus rules']
    .map((heading) => `- ${link(heading)}`)
    .join('\n'),
  ...Object.entries(sections).flatMap(([heading, section]) => [
    `## ${heading}`,
    ...Object.entries(section).flatMap(entryBlocks),
  ]),
  '## Warnings of blueprints',
  `These texts appear in the alert ${link('service-warning')}, after the names of the service and the node. Where a remedy
names an action, run it with \`shoal service run SERVICE ACTION\`.`,
  ...services.flatMap(serviceBlocks),
  '## Prometheus rules',
  `[Prometheus](docs/guides/prometheus.md) raises these alerts if you load [Shoal's rules](../../${rulesFile}).
That file has their thresholds, which don't follow the controller's settings. A rule fires once its condition has held for
the time under *after*, or at once if there is none.`,
  table(['rule', 'summary', 'severity', 'after', 'meaning and remedy'], rules.map(ruleRow)),
];
