import { type AlertOperations, createLogger, createNotice, ShoalError, ShutdownStack } from '@shoal/common';
import { Registry } from 'prom-client';
import t from 'tap';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { joinSections } from '../../base/config/config-reader.js';
import { addGauge } from '../../base/metrics/metric-kinds.js';
import type { StoreKey } from '../../base/store/keys.js';
import type { Condition } from './condition.js';
import { feature } from './feature.js';
import { FeatureList } from './feature-list.js';
import type { Rows } from './rows.js';

const logger = createLogger({ name: 'test', level: 'silent' });
const notice = (code: string) => ({
  ...createNotice({ code: 'test', subject: { kind: 'controller', name: '' }, text: code }),
  code,
});

interface Context {
  readonly log: string[];
}

const logged = (log: string[], name: string) => ({
  start: () => void log.push(`start ${name}`),
  stop: () => void log.push(`stop ${name}`),
});

const kettle = feature({
  name: 'kettle',
  settings: {
    schema: { kettle: { type: 'string' } },
    defaults: { kettle: '80' },
    read: (file: { kettle: string }) => ({ degrees: Number(file.kettle) }),
    shared: ({ degrees }: { degrees: number }) => ({ kettle: degrees }),
  },
  open: ({ log, config }: Context & { config: { degrees: number } }) => ({
    parts: { water: config.degrees },
    running: logged(log, 'kettle'),
    serving: logged(log, 'whistle'),
    notices: () => [notice('hot')],
    metrics: (registry) => addGauge(registry, 'degrees', 'Heat.', () => config.degrees),
  }),
});

const tea = feature({
  name: 'tea',
  open: ({ log, water }: Context & { water: number }) => ({
    parts: { tea: `at ${water}` },
    running: logged(log, 'tea'),
    notices: async () => [notice('ready'), notice('private')],
    scopedNotices: () => [notice('ready')],
  }),
});

const list = new FeatureList<Context>().add(kettle).add(tea);

async function open(flags = {}) {
  const [log, stops] = [[] as string[], new ShutdownStack(logger)];
  const config = await joinSections(list.settings).read({ config: {}, flags });
  return { log, stops, opened: await list.open({ log, config, logger }, stops) };
}

t.test('features open in order with their settings and the earlier parts, and stop in reverse', async (t) => {
  const { log, stops, opened } = await open({ kettle: '95' });
  t.equal(opened.parts.tea, 'at 95');
  t.strictSame(log, ['start kettle', 'start tea']);
  await opened.serve();
  await stops.stop();
  t.strictSame(log.slice(2), ['start whistle', 'stop whistle', 'stop tea', 'stop kettle']);
});

t.test("a feature that needs a later one doesn't compile, and would lack its part", async (t) => {
  // @ts-expect-error: nothing before it builds `water`
  const wrong = new FeatureList<Context>().add(tea);
  t.has((await wrong.open({ log: [], config: {}, logger }, new ShutdownStack(logger))).parts, {
    tea: 'at undefined',
  });
});

t.test('a caller with a scope gets only the notices that are meant for it', async (t) => {
  const { opened } = await open();
  const codes = async (isScoped: boolean) => (await opened.notices([], isScoped)).map(({ code }) => code);
  t.strictSame(await codes(false), ['hot', 'ready', 'private']);
  t.strictSame(await codes(true), ['ready']);
});

t.test("a feature's defaults, metrics and shared settings join the controller's", async (t) => {
  const registry = new Registry();
  (await open()).opened.addMetrics(registry);
  t.match(await registry.metrics(), /^degrees 80$/m);
  const { read, digests } = joinSections(list.settings);
  const [usual, hotter] = [
    digests(await read({ config: {} })),
    digests(await read({ config: { kettle: '95' } })),
  ];
  t.strictSame(
    Object.keys(usual).filter((key) => usual[key] !== hotter[key]),
    ['kettle'],
  );
  await t.rejects(read({ config: { ketle: '95' } }), { message: /ketle/ });
});

t.test('a row can only respect scopes if its feature has a scoped view', async (t) => {
  const operations: Rows<Pick<AlertOperations, 'alert.test'>, { who: string }> = {
    'alert.test': {
      summary: '',
      role: 'viewer',
      scope: 'filtered',
      http: { method: 'GET', path: '/' },
      run: async () => ({ receivers: [] }),
    },
  };
  const open = feature({ name: 'leaky', operations, open: () => ({ parts: { who: 'everyone' } }) });
  t.throws(() => new FeatureList().add(open), { message: /alert.test .* leaky has no scoped view/ });
  const limited = new FeatureList().add(
    feature({ ...open, scoped: (_, { caller }) => ({ who: caller.name }) }),
  );
  const reach = new ResolvedScope({ name: 'wim' }, { siteOf: () => undefined, runs: () => false });
  t.strictSame(limited.scoped({ who: 'everyone' }, reach), { who: 'wim' });
});

async function openWithFault(fault: () => void, conditions: readonly Condition<'toast-burnt'>[] = []) {
  const faulty = feature({
    name: 'toaster',
    alertCodes: { 'toast-burnt': 'warning' },
    open: () => ({
      parts: {},
      notices() {
        fault();
        return [];
      },
      conditions() {
        fault();
        return conditions;
      },
    }),
  });
  const config = await joinSections(list.settings).read({ config: {}, flags: {} });
  return list.add(faulty).open({ log: [], config, logger }, new ShutdownStack(logger));
}

t.test("an exception in a feature becomes a notice beside the others', and its alerts stay", async (t) => {
  let isBroken = false;
  const condition = { code: 'toast-burnt' } as unknown as Condition<'toast-burnt'>;
  const opened = await openWithFault(() => {
    if (isBroken) throw new TypeError('a private value is not a function');
  }, [condition]);
  const texts = async () => (await opened.notices([], false)).map(({ text }) => text);
  t.strictSame(await opened.conditions(), [condition]);
  isBroken = true;
  t.strictSame(await opened.conditions(), [condition]);
  t.match(await texts(), ['hot', 'ready', 'private', /couldn't check toaster/, /the alerts of toaster/]);
  t.notMatch((await texts()).join(), 'private value');
  isBroken = false;
  await opened.conditions();
  t.strictSame(await texts(), ['hot', 'ready', 'private']);
});

t.test('a refusal in a feature stays a refusal', async (t) => {
  const opened = await openWithFault(() => {
    throw new ShoalError('outside-scope', 'Not yours');
  });
  await t.rejects(opened.notices([], false), { code: 'permission_denied' });
});

t.test("a store key that overlaps another feature's or a shared one is refused", async (t) => {
  const owner = (...storeKeys: StoreKey[]) =>
    feature({ name: 'pot', storeKeys, open: () => ({ parts: {} }) });
  const first = new FeatureList().add(owner('cups/', 'shelf/top', (name: string) => `spoons/${name}`));
  for (const key of ['cups/', 'cups/blue', 'shelf/', 'shelf/top', 'spoons/x', 'nodes/x', 'rollout-nodes/x'])
    t.throws(() => first.add(owner(key)), { message: `The feature pot declares ${key}, which is taken` });
  t.doesNotThrow(() => first.add(owner('cups', 'shelf/top-left', 'cluster/pot')));
});

t.test('an alert code belongs to one feature, which must declare it', async (t) => {
  const open = () => ({ parts: {}, conditions: (): Condition<'boiling'>[] => [] });
  const pot = feature({ name: 'pot', alertCodes: { boiling: 'critical' }, open });
  const first = new FeatureList().add(pot);
  t.strictSame(first.alertCodes, { boiling: 'critical' });
  t.throws(() => first.add(pot), { message: 'The feature pot declares boiling, which is taken' });
  // @ts-expect-error: the code isn't declared
  feature({ name: 'pan', open });
});
