import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startAgent } from '@shoal/agent';
import { createLogger } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { needs } from '@shoal/common/testing/needs';
import { startController } from '@shoal/controller';
import t, { type Test } from 'tap';
import { parse } from 'yaml';
import { temporaryDirectory } from '../demo.js';

const root = join(import.meta.dirname, '../../..');
const rules = join(root, 'deploy/prometheus/shoal-alerts.yml');
const network = '127.73.1';
const day = 86_400_000;

const promtool = (...args: string[]) => spawnSync('promtool', args, { encoding: 'utf8' });
const skip = needs('prometheus');

t.test('Prometheus accepts the rules, and they fire as expected', { skip }, async (t) => {
  for (const args of [
    ['check', 'rules', '--lint-fatal', rules],
    ['check', 'config', '--syntax-only', join(root, 'deploy/prometheus/prometheus.yml')],
    ['test', 'rules', join(root, 'test/integration/alerts.yml')],
  ]) {
    const { status, stdout, stderr, error } = promtool(...args);
    t.equal(status, 0, `promtool ${args.join(' ')}: ${stdout}${stderr}${error?.message ?? ''}`);
  }
});

/** A page of metrics: the series, with their values. */
function seriesOf(page: string): Map<string, number> {
  const lines = page.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(lines.map((line) => [line.replace(/ \S+$/, ''), Number(/\S+$/.exec(line)?.[0])]));
}

/** The names of all metrics on a page, including those without a series. */
function namesOf(page: string): string[] {
  return [...page.matchAll(/^# TYPE (\S+)/gm)].map(([, name = '']) => name);
}

/** The metrics page of a controller whose license has expired, with its grace period. */
async function controllerPage(t: Test, directory: string): Promise<string> {
  const past = Date.now() - 30 * day;
  const vendor = await TestVendor.create(() => past);
  const license = join(directory, 'license');
  await writeFile(license, await vendor.issue({ expiresAt: past + 10 * day }));
  const dataDir = join(directory, 'controller');
  const controller = await startController({
    env: {},
    config: {
      dataDir,
      license,
      http: { listen: `${network}.1:0` },
      grpc: { listen: `${network}.1:0` },
      gossip: { listen: `${network}.1:9896` },
    },
    logger: createLogger({ name: 'test', level: 'silent' }),
    trustedLicenseKeys: vendor.trust,
  });
  t.teardown(() => controller.stop());
  const token = (await readFile(join(dataDir, 'metrics-token'), 'utf8')).trim();
  const headers = { authorization: `Bearer ${token}` };
  return (await fetch(`http://${controller.addresses.http}/metrics`, { headers })).text();
}

async function agentPage(t: Test, directory: string): Promise<string> {
  const agent = await startAgent({
    env: {},
    flags: {
      'node.name': 'n1',
      dataDir: join(directory, 'agent'),
      'cluster.controller': `${network}.9:9`,
      'gossip.listen': `${network}.2:9896`,
      'metrics.listen': `${network}.2:9899`,
      supervisor: 'process',
      'log.level': 'silent',
    },
  });
  t.teardown(() => agent.stop());
  return (await fetch(`http://${network}.2:9899/metrics`)).text();
}

function isSeries(series: string, name: string, label: string): boolean {
  return series.split('{')[0] === name && series.includes(label);
}

t.test('the metrics of controller and agents', async (t) => {
  const directory = await temporaryDirectory(t);
  const pages = { controller: await controllerPage(t, directory), agent: await agentPage(t, directory) };
  const controller = seriesOf(pages.controller);
  const series = [...controller.keys(), ...seriesOf(pages.agent).keys()];
  const names = Object.values(pages).flatMap(namesOf);

  await t.test('are those that the reference lists', async (t) => {
    const text = await readFile(join(root, 'docs/reference/metrics.md'), 'utf8');
    const listed = (text.match(/^\| `shoal_.*? \|/gm) ?? []).join().match(/shoal_\w+/g) ?? [];
    const served = names.filter((name) => name.startsWith('shoal_'));
    t.ok(served.length > 50);
    // This agent hasn't joined a cluster, so it doesn't count members.
    const expected = listed.filter((name) => !name.startsWith('shoal_agent_gossip_members_'));
    t.strictSame(served.sort(), expected.sort());
  });

  const { groups } = parse(await readFile(rules, 'utf8')) as {
    groups: { rules: { alert?: string; record?: string; expr: string }[] }[];
  };
  const asked = groups.flatMap((group) => group.rules);
  await t.test('include everything that the alerts use', async (t) => {
    t.ok(asked.length > 0);
    for (const { alert, record, expr } of asked) {
      for (const [, name = '', label, values = ''] of expr.matchAll(
        /\b(shoal_\w+)(?:\{(\w+)=~?"([^"]*)"\})?/g,
      )) {
        for (const value of values.split('|')) {
          // Metrics per service have no series without services, and new agents have no samples.
          const part = label === undefined || label === 'metric' ? '' : `${label}="${value}"`;
          const exists = part === '' ? names.includes(name) : series.some((one) => isSeries(one, name, part));
          t.ok(exists, `${alert ?? record}: ${name}{${part}}`);
        }
      }
    }
  });

  await t.test('an expired license fires one alert', async (t) => {
    t.equal(controller.get('shoal_license_status{status="expired",tier="free"}'), 1);
    t.equal(controller.get('shoal_license_problems'), 0);
  });
});
