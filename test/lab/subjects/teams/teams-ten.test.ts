import { availableParallelism, loadavg } from 'node:os';
import t from 'tap';
import { describeLoad } from '../../cluster/load.js';
import { Scene } from './scene.js';

// Ten applications on three nodes are deployed at once, under traffic and with the default gates.

t.setTimeout(1_200_000);
const names = Array.from({ length: 10 }, (_, at) => `app${at}`);
const broken = ['app3', 'app7'];
const good = names.filter((name) => !broken.includes(name));
const scene = await Scene.create(t, names, { nodes: ['lb', 'web1', 'web2', 'web3'] });
await scene.begin(scene.spec());
const [goodLoad, brokenLoad] = [await scene.startLoad(t, good), await scene.startLoad(t, broken)];
const thrice = (text: string): string[] => [text, text, text];

async function timed<T>(what: string, work: Promise<T>): Promise<T> {
  const began = performance.now();
  const result = await work;
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  t.comment(
    `${what}: ${seconds} s; load average ${loadavg()[0]?.toFixed(1)} on ${availableParallelism()} cores`,
  );
  return result;
}

t.test('no deploy waits for another: all ten start while none can finish', async (t) => {
  await scene.onWebs(`touch ${names.map((name) => `/srv/hold-${name}-2`).join(' ')}`);
  const deploys = Promise.all(names.map((name) => scene.deploy(name, `${name}-2`)));
  for (const name of names) await scene.untilStarted(name, `${name}-2`);
  await scene.onWebs('rm /srv/hold-*');
  for (const text of await deploys) t.match(text, /^0:/);
});

t.test('eight succeed, and the two broken ones are undone', async (t) => {
  const deploys = names.map((name) => scene.deploy(name, `${name}-${broken.includes(name) ? 'bad' : 3}`));
  const texts = await timed('ten deploys at once', Promise.all(deploys));
  for (const [at, name] of names.entries()) {
    const before = `${name}-1 ${name}-2`;
    const expected = broken.includes(name)
      ? { text: /^7:/, version: 2, starts: [`${before} ${name}-bad ${name}-2`, before, before] }
      : { text: /^0:/, version: 3, starts: thrice(`${before} ${name}-3`) };
    t.match(texts[at], expected.text);
    t.notMatch(texts[at], /queued/i);
    t.same(await scene.answers(name), thrice(`${name}-${expected.version}`));
    t.same(await scene.starts(name), expected.starts);
  }
});

t.test('the next deploy brings no broken release back', async (t) => {
  const others = () => Promise.all(names.slice(1).map((name) => scene.starts(name)));
  const before = await others();
  t.match(await timed('one deploy', scene.deploy('app0', 'app0-4')), /^0:/);
  t.same(await others(), before);
});

t.test('no request to the eight has failed', async (t) => {
  const report = await goodLoad.stop();
  t.comment(`the eight: ${describeLoad(report)}`);
  t.comment(`the two: ${describeLoad(await brokenLoad.stop())}`);
  t.same(report.failures, []);
});
