import t from 'tap';
import { createBareHost } from '../../../machine/bare-host.js';
import { waitFor } from '../../../machine/wait-for.js';

// The README's two commands, each in a clean clone of the newest commit. Nothing installed can hide a missing step.
// The folders' names have a space and an accent, which URLs encode and shells split.

const { host, clone, asUser, destroy } = await createBareHost();
t.teardown(destroy);

/** Times a command from here on, and splits off what the setup reported for `npm ci`. */
function stopwatch(): (output: string) => string {
  const begun = performance.now();
  return (output) => {
    const installing = Number(/^Installing packages: ([\d.]+) s$/m.exec(output)?.[1]);
    const rest = (performance.now() - begun) / 1000 - installing;
    return `${rest.toFixed(0)} s, after ${installing.toFixed(0)} s for the packages`;
  };
}

t.test('the user has Node, and none of the programs that other tests need', async (t) => {
  const programs = 'node git python3 curl openssl ps ip gcc go nginx ssh sudo';
  const found = await host.exec(asUser(`id -u; for name in ${programs}; do command -v $name || true; done`));
  t.strictSame(found.stdout.trim().split('\n'), ['1000', '/usr/local/bin/node']);
});

t.test('npm start serves', async (t) => {
  await clone('ma démo');
  const took = stopwatch();
  let output = '';
  const demo = host.exec(asUser('cd "ma démo"; echo $$ > ../pid; exec npm start'), {
    timeoutMs: 600_000,
    onOutput: (text) => (output += text),
  });
  const isServing = () => output.includes('Ctrl-C stops everything');
  await Promise.race([demo, waitFor(isServing, { what: 'the demo to serve', timeoutMs: 600_000 })]);
  t.comment(`npm start: serving in ${took(output)}`);
  const get = async (url: string): Promise<string> =>
    (await host.exec(['node', '-e', `fetch('${url}').then((got) => got.text()).then(console.log)`])).stdout;
  const services = [...new Set(output.match(/http:\/\/[\d.]+:808[08]/g))];
  t.equal(services.length, 4, 'three nodes and the load balancer');
  for (const url of services) t.match(await get(url), 'Hello from Shoal.');
  t.match(await get(/http:\/\/[\d.]+:9897/.exec(output)?.[0] ?? ''), '<title>Shoal');
  await host.exec('kill -INT $(cat /home/dev/pid)');
  await t.resolves(demo, 'it stops');
});

t.test('npm test passes', async (t) => {
  await clone('à tester');
  const took = stopwatch();
  const { code, stdout } = await host.exec(asUser('cd "à tester"; npm test 2>&1'), {
    timeoutMs: 1_800_000,
    check: false,
  });
  const lines = stdout.trimEnd().split('\n');
  if (code !== 0) console.error(stdout);
  const failures = lines.filter((line) => line.startsWith('Failed: '));
  t.equal(code, 0, failures.join(' ') || 'it exits with 0');
  t.match(lines.at(-1), /^\d{5,} passed, 0 failed, \d+ skipped$/);
  t.ok(lines.length < 100, 'it prints a page or two');
  t.comment(`npm test: ${took(stdout)}; ${lines.slice(-2).join(': ')}; ${lines.length} lines of output`);
});
