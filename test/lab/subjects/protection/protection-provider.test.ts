import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { CloudflareStandIn } from '@shoal/controller/testing/cloudflare';
import { startWebServer } from '@shoal/controller/testing/servers';
import t from 'tap';
import { type Outcome, shoal, startDemo, temporaryDirectory } from '../../../demo.js';

// Under-attack mode, with a stand-in for Cloudflare.

const network = await ownNetwork('127.169');
const zone = '0123456789abcdef'.repeat(2);

t.test("a provider's help: by threshold, by hand, and with a revoked key", async (t) => {
  const cwd = await temporaryDirectory(t);
  const state = join(cwd, '.shoal-demo');
  const tokenFile = join(cwd, 'cloudflare-token');
  const cloudflare = await CloudflareStandIn.start(t);
  const [hook, receiver] = [await startWebServer(t), await startWebServer(t)];
  cloudflare.zones.set(zone, 'medium');
  cloudflare.tokens.set('first-token', 'edit');
  await writeFile(tokenFile, 'first-token');
  const settings = {
    cluster: { name: 'demo' },
    dataDir: join(state, 'controller'),
    http: { listen: `${network}.1:9897` },
    grpc: { listen: `${network}.1:9898` },
    gossip: { listen: `${network}.4:9896` },
    alerts: { after: '0s', receivers: [{ webhook: `http://${receiver.address}/` }] },
    underAttack: {
      threshold: { services: ['web'], requestsPerSecond: 10, for: '2s', calm: '2s', minimum: '5s' },
      check: '2s',
      providers: [
        { name: 'shop', cloudflareZone: zone, tokenFile, api: cloudflare.api },
        { name: 'noc', webhook: `http://${hook.address}/` },
      ],
    },
  };
  await mkdir(state);
  await writeFile(join(state, 'controller.yaml'), JSON.stringify(settings));
  await startDemo(t, cwd, network);

  const level = () => cloudflare.zones.get(zone);
  const shown = async (...args: string[]): Promise<Outcome> => {
    const outcome = await shoal(cwd, ...args);
    t.comment(`$ shoal ${args.join(' ')}\n${outcome.stdout}${outcome.stderr}`);
    return outcome;
  };
  const notice = async (pattern: RegExp): Promise<void> => {
    const find = async () => {
      const { warnings } = JSON.parse((await shoal(cwd, 'status', '--json')).stdout) as {
        warnings: string[];
      };
      return warnings.find((warning) => pattern.test(warning));
    };
    t.comment(`status: ${await until(`the notice ${pattern}`, find)}`);
  };
  const alert = (code: string) =>
    until(`the alert ${code}`, () => JSON.stringify(receiver.requests).includes(`"code":"${code}"`));

  await t.test('a flood switches it on, and calm switches it off', async (t) => {
    const began = Date.now();
    const request = async (_: unknown, index: number) =>
      (await fetch(`http://${network}.${(index % 3) + 1}:8080/`)).text();
    const flood = async () =>
      (await Promise.all(Array.from({ length: 12 }, request))) && level() === 'under_attack';
    await until('the protection', flood, { intervalMs: 100 });
    const on = Date.now();
    await alert('under-attack');
    await until('the previous level', () => level() === 'medium' && hook.requests.length === 2);
    t.comment(
      `on ${(on - began) / 1000} s after the flood began, off ${(Date.now() - on) / 1000} s after it ended`,
    );
    t.match(hook.requests, [{ body: { action: 'start' } }, { body: { action: 'stop' } }]);
  });

  await t.test('by hand', async (t) => {
    t.match(await shown('under-attack', 'on', '--for', '8d'), { code: 2, stderr: /expected 1s to 7d/ });
    t.match(await shown('under-attack', 'on'), { code: 0, stdout: /shop +cloudflare +on +medium/ });
    await notice(/^Under-attack mode is on at shop/);
    const token = (await readFile(join(state, 'controller/metrics-token'), 'utf8')).trim();
    const metrics = await fetch(`http://${network}.1:9897/metrics`, {
      headers: { authorization: `Bearer ${token}` },
    });
    t.match(await metrics.text(), /^shoal_under_attack 1$/m);
    t.match(await shown('under-attack', 'off'), { code: 0, stdout: /paused until/ });
    t.equal(level(), 'medium');
    t.match(JSON.parse((await shoal(cwd, 'under-attack', '--json')).stdout), { attack: null });
    t.match((await shoal(cwd, 'audit')).stdout, 'under-attack.start');
  });

  await t.test('a revoked key', async (t) => {
    cloudflare.tokens.clear();
    await notice(/shop fails its check.* Cloudflare refused the API token/);
    cloudflare.tokens.set('first-token', 'edit');
    t.equal((await shoal(cwd, 'under-attack', 'on')).code, 0);
    cloudflare.tokens.clear();
    t.match(await shown('under-attack', 'off'), {
      code: 6,
      stdout: /It was revoked/,
      stderr: /Not switched off yet: shop/,
    });
    await notice(/shop can't be switched off.* level to medium/);
    await alert('provider-not-switched');
    cloudflare.tokens.set('second-token', 'edit');
    await writeFile(tokenFile, 'second-token');
    await until('the previous level', () => level() === 'medium');
    t.match((await shown('events', '--kind', 'under-attack')).stdout, /A flood of \d+ requests per second/);
  });
});
