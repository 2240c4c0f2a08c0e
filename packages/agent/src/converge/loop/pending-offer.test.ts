import { manifestHash } from '@shoal/common';
import { t } from 'tap';
import { failedChange } from '../model/failures.js';
import type { Part } from '../model/part.js';
import type { ConvergeState, Failure } from '../model/state.js';
import { manifestOf } from '../testing/harness.test.support.js';
import { changesOf, effectOf, partsOf } from './pending-offer.js';

const failure: Failure = { service: 'web', step: 'run', message: 'no', output: '', undone: true };

/** `versions`: by service. */
function offer(revision: number, versions: Readonly<Record<string, string>>, attempt = 3): Part {
  const services = Object.entries(versions).map(
    ([name, version]) => ({ name, params: { version } }) as never,
  );
  const manifest = { ...manifestOf(revision), services };
  return { manifest, hash: manifestHash(manifest), revision, attempt, services: Object.keys(versions) };
}

const good = offer(1, { web: 'good' });
const bad = offer(2, { web: 'bad' }, 2);

/** Revision 1 runs, and revision 2 has failed at attempt 2. */
const state = (part: Partial<ConvergeState> = {}): ConvergeState => ({
  ...{ format: 1, services: [], applied: {}, pools: {}, ports: {}, sizes: {}, proxies: [] },
  ...{ drained: [], endedAttempt: '' },
  manifest: good.manifest,
  running: { hash: good.hash, revision: 1 },
  failed: failedChange(bad, ['web'], failure),
  ...part,
});

t.test('what an offer changes', async (t) => {
  const halfUndone = failedChange(bad, ['web'], { ...failure, undone: false });
  const running = (revision: number) => ({ hash: good.hash, revision, since: { web: 1 } });
  const table: readonly (readonly [why: string, Part, ConvergeState, unknown])[] = [
    ['new content is applied', offer(3, { web: 'new' }), state(), 'apply'],
    ['also as the first', good, state({ manifest: null, running: null, failed: null }), 'apply'],
    ['what failed here is not', bad, state(), 'ignore'],
    ['except by a later request', offer(2, { web: 'bad' }), state(), 'apply'],
    ['what runs is not', good, state(), 'ignore'],
    [
      'a new number for it is noted',
      offer(2, { web: 'good' }),
      state({ failed: null }),
      { running: running(2) },
    ],
    [
      'and resolves a failure before it',
      offer(3, { web: 'good' }),
      state(),
      { running: running(3), failed: null },
    ],
    ['it repairs a failed rollback', good, state({ failed: halfUndone }), 'apply'],
    ['but only once', { ...good, attempt: 2 }, state({ failed: halfUndone }), 'ignore'],
  ];
  for (const [why, offered, before, expected] of table) t.same(effectOf(offered, before), expected, why);
});

t.test('a service that was only rolled back along with another one is tried again without it', async (t) => {
  const both = offer(2, { web: 'bad', blog: 'fine' }, 2);
  const before = state({ failed: failedChange(both, both.services, failure) });
  t.equal(effectOf(both, before), 'ignore');
  t.equal(effectOf({ ...both, services: ['blog'] }, before), 'apply');
});

t.test('each service belongs to one part, also one that the controller has never heard of', async (t) => {
  const { manifest, hash } = offer(2, { shop: '1', blog: '1' });
  const named = (...services: string[][]) =>
    partsOf({ manifest, hash, attempt: 1, parts: services.map((one) => ({ services: one })) }, state(), [
      'coming',
    ]);
  const namesOf = (parts: readonly Part[]) => parts.map(({ services }) => services);
  t.same(namesOf(named([], ['shop'])), [['blog', 'web', 'coming'], ['shop']]);
  t.same(namesOf(named(['blog'], ['shop'])), [['blog'], ['shop', 'web', 'coming']]);
  t.same(namesOf(named()), [['shop', 'blog', 'web', 'coming']]);
  t.same(
    named([], ['shop']).map((part) => changesOf(part, state())),
    [['web', 'blog'], ['shop']],
  );
});
