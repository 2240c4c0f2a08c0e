import t from 'tap';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { ServiceSpec, TaskSpec } from '../spec/spec.js';
import { compileTasks, taskMistakes } from './tasks.js';

const text = { type: 'string', default: '', description: 'A text' } as const;
const plain: Blueprint = {
  name: 'plain',
  version: '1.0.0',
  description: '',
  parameters: { sha: text, color: text },
  steps: [],
  process: {},
};
const app: Blueprint = { ...plain, tasks: { version: ['sha'], before: 'unit', settings: '' } };
const service = (task: Partial<TaskSpec>, more: Partial<ServiceSpec> = {}): ServiceSpec => ({
  blueprint: 'app',
  nodes: 'all',
  tasks: { job: { command: ['true'], ...task } },
  ...more,
});

t.test('only another download or image is another version', async (t) => {
  const version = (more: Partial<ServiceSpec>, digest?: string) =>
    compileTasks(service({ beforeRollout: true }, more), app, digest ? { name: { digest } } : undefined)[0]
      ?.version;
  const first = version({ params: { sha: 'a' } });
  t.equal(version({ params: { sha: 'a', color: 'red' }, perNode: { n1: { color: 'blue' } } }), first);
  t.not(version({ params: { sha: 'b' } }), first);
  t.not(version({ params: { sha: 'a' }, perNode: { n1: { sha: 'b' } } }), first);
  t.not(version({}, 'sha256:1'), version({}, 'sha256:2'));
});

t.test('keys that contradict each other are refused at their place', async (t) => {
  const found = (task: Partial<TaskSpec>, blueprint = app) =>
    [...taskMistakes(service(task), blueprint, {})]
      .map(({ path, message }) => `${path.at(-1)} ${message}`)
      .join();
  t.equal(found({ schedule: '@daily', timeZone: 'Europe/Berlin', nodes: 'each' }), '');
  t.match(found({}, plain), /^tasks .*can't run tasks/);
  t.match(found({ schedule: 'daily' }), /^schedule .*as in cron/);
  t.match(found({ schedule: '@daily', beforeRollout: true }), /^schedule .*not possible/);
  t.match(found({ schedule: '@daily', timeZone: 'Mars' }), /^timeZone .*found "Mars"/);
  t.match(found({ oldVersionWorks: true }), /^oldVersionWorks .*needs/);
  t.match(found({ beforeRollout: true, nodes: 'each' }), /^nodes .*one node/);
  t.match(found({ beforeRollout: true, timeout: '10m' }), /^timeout .*raise rollout.nodeDeadline/);
});

t.test('a manifest keeps the spelling of schedules that its hash covers', async (t) => {
  const compiled = (schedule: string) => compileTasks(service({ schedule }), app, undefined)[0]?.schedule;
  t.strictSame(['0 3 * * sat-sun', '@midnight', '0  3 * * MON'].map(compiled), [
    '0 3 * * sat-7',
    '@daily',
    '0  3 * * MON',
  ]);
});
