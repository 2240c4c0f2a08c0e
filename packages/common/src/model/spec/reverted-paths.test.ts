import t from 'tap';
import { revertedPaths } from './reverted-paths.js';
import type { Spec } from './spec.js';

type Params = NonNullable<Spec['services'][string]['params']>;

const spec = (params?: Params): Spec => ({
  cluster: 'shoal',
  services: params === undefined ? {} : { web: { blueprint: 'nginx', nodes: 'all', params } },
});

const cases: [
  name: string,
  before: Params | undefined,
  theirs: Params | undefined,
  ours: Params | undefined,
  reverted: string[],
][] = [
  ['the old value again', { a: 1 }, { a: 2 }, { a: 1, b: 1 }, ['.params.a']],
  ['a third value', { a: 1 }, { a: 2 }, { a: 3 }, []],
  ['their value kept', { a: 1 }, { a: 2 }, { a: 2, b: 1 }, []],
  ['their key missing', {}, { constructor: 1 }, { b: 1 }, ['.params.constructor']],
  ['a mapping that both added', {}, { m: { a: 1 } }, { m: { b: 1 } }, ['.params.m.a']],
  ['their list item missing', { l: [1] }, { l: [1, 2] }, { l: [1, 3] }, ['.params.l']],
  ['an item that they removed', { l: [1, 2] }, { l: [1] }, { l: [1, 2, 3] }, ['.params.l']],
  ['an older item removed', { l: [1] }, { l: [1, 2] }, { l: [2] }, []],
  ['their line missing', { t: 'a\nb\n' }, { t: 'a\nb\nc\n' }, { t: 'x\nb\n' }, ['.params.t']],
  ['their line kept', { t: 'a\nb\n' }, { t: 'a\nb\nc\n' }, { t: 'x\nb\nc\n' }, []],
  ['their service missing', undefined, { a: 1 }, undefined, ['']],
  ['their service edited', undefined, { a: 1 }, {}, []],
  ['a service that they removed', { a: 1 }, undefined, { a: 1 }, ['']],
];

for (const [name, before, theirs, ours, reverted] of cases) {
  t.test(`${name} is ${reverted.length === 0 ? 'an ordinary edit' : 'a revert'}`, async (t) => {
    t.strictSame(
      revertedPaths([spec(before), spec(theirs)], [spec(theirs), spec(ours)]),
      reverted.map((path) => `services.web${path}`),
    );
  });
}

t.test('a change that was already undone is not reported again', async (t) => {
  t.strictSame(revertedPaths([spec({ a: 1 }), spec({ a: 2 })], [spec({ a: 1 }), spec({ a: 1, b: 1 })]), []);
});
