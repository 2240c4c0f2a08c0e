import t from 'tap';
import { setInYaml } from './set-in-yaml.js';
import type { ValueEdit } from './value-edits.js';

const set = (path: string, value: unknown): ValueEdit => ({ op: 'set', path: path.split('.'), value });
const append = (path: string, value: unknown): ValueEdit => ({ ...set(path, value), op: 'append' });
const remove = (path: string): ValueEdit => ({ op: 'remove', path: path.split('.') });

const cases: readonly (readonly [string, string, readonly ValueEdit[], string | undefined])[] = [
  [
    'a value keeps its comment and its column',
    'a:   1 # one\nb: 2\n',
    [set('a', 'x y')],
    'a:   x y # one\nb: 2\n',
  ],
  [
    'texts that look like other types get quotes',
    'a: 1\n',
    [set('a', ['007', 'true', 'a: b', '', '#'])],
    'a: ["007", "true", "a: b", "", "#"]\n',
  ],
  [
    'an empty mapping becomes a block',
    's: {} # none\nz: 1\n',
    [set('s.web', { nodes: ['a'], params: { key: { secret: 'k' } } }), set('s.db.nodes', 'all')],
    's: # none\n  web:\n    nodes: [a]\n    params:\n      key: { secret: k }\n  db:\n    nodes: all\nz: 1\n',
  ],
  [
    'the last key leaves an empty mapping',
    's:\n  # old\n  web:\n    a: 1\n# end\n',
    [remove('s.web')],
    's: {}\n  # old\n# end\n',
  ],
  [
    'new keys come before the comments of what follows',
    's:\n    a: 1\n\n# z\nz: 1\n',
    [set('s.b', 2)],
    's:\n    a: 1\n    b: 2\n\n# z\nz: 1\n',
  ],
  [
    'keys are added at several depths',
    's:\n  a:\n    b: 1',
    [set('t', 1), set('s.c', 2), set('s.a.d', 3)],
    's:\n  a:\n    b: 1\n    d: 3\n  c: 2\nt: 1',
  ],
  [
    'a whole mapping changes only where it differs',
    "s:\n  a: 'x' # a\n  b: 0x10\n  c: 3\n",
    [set('s', { b: 16, a: 'x' })],
    "s:\n  a: 'x' # a\n  b: 0x10\n",
  ],
  [
    'flow style stays',
    's: {a: 1, b: [x, y], c: 3}\n',
    [remove('s.a'), remove('s.c'), append('s.b', 'z'), set('s.d.e', 1)],
    's: {b: [x, y, z], d: { e: 1 }}\n',
  ],
  ['flow style keeps comments', 's: [\n  a, # a\n  b # b\n ]\n', [remove('s.1')], 's: [\n  a, # a\n ]\n'],
  ['a list gets nothing twice', 's: [a]\n', [append('s', 'a'), append('t.u', 'a')], 's: [a]\nt:\n  u: [a]\n'],
  [
    'the other items of a list stay',
    's:\n- a # a\n- b\n- c # c\n',
    [set('s', ['a', 'c'])],
    's:\n- a # a\n- c # c\n',
  ],
  [
    'an item is inserted first',
    's:\n  - a\n',
    [set('s', [{ b: 1, c: 2 }, 'a'])],
    's:\n  - b: 1\n    c: 2\n  - a\n',
  ],
  ["an item's first key is removed", 's:\n  - a: 1\n    b: 2\n', [remove('s.0.a')], 's:\n  - b: 2\n'],
  ['an index starts a list', 'a: 1\n', [set('s.0.b', 1)], 'a: 1\ns:\n  - b: 1\n'],
  [
    'a key without a value gets one',
    'a:\nb: {c, d: }\n',
    [set('a', 1), set('b.c', 2)],
    'a: 1\nb: {c: 2, d: }\n',
  ],
  [
    'lines become a block',
    'a: x # a\nb: |\n  old\nc: 1\n',
    [set('a', 'p\n\n  q\n'), set('b', 1)],
    'a: | # a\n  p\n\n    q\nb: 1\nc: 1\n',
  ],
  ['a block swallows no comment', 'a: x\n    # a\n', [set('a', 'p\nq')], 'a: "p\\nq"\n    # a\n'],
  ['a block keeps its blank lines', 'a: |+\n  p\n\n', [set('b', 1)], 'a: |+\n  p\n\nb: 1\n'],
  ['the first line is removed', 'a: 1\nb: 2\n', [remove('a'), remove('x.y')], 'b: 2\n'],
  [
    'a merged key is overridden',
    'a: &a {x: 1}\nb:\n  <<: *a\n',
    [set('b.x', 2)],
    'a: &a {x: 1}\nb:\n  <<: *a\n  x: 2\n',
  ],
  [
    'an alias becomes a merge',
    'a: &a {x: 1}\nb: *a\n',
    [set('b.y', 2)],
    'a: &a {x: 1}\nb: { <<: *a, y: 2 }\n',
  ],
  [
    'keys of objects are only keys',
    'a: 1\n',
    [set('__proto__.constructor', 1)],
    'a: 1\n__proto__:\n  constructor: 1\n',
  ],
  ['a shared value is refused', 'a: &a {x: 1}\nb: *a\n', [set('a.x', 2)], undefined],
  ['removing a used anchor is refused', 'a: &a {x: 1}\nb: *a\n', [remove('a')], undefined],
  ['removing a merged key is refused', 'a: &a {x: 1}\nb: {<<: *a}\n', [remove('b.x')], undefined],
];

for (const [name, before, edits, after] of cases) {
  t.test(name, async (t) => {
    t.equal(setInYaml(before, edits)?.text, after);
    const windows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
    t.equal(setInYaml(windows(before), edits)?.text, after && windows(after), 'as Windows writes it');
  });
}

t.test('a path that does not fit is refused', async (t) => {
  const edit = (one: ValueEdit) => () => setInYaml('a: 1\nb: [x]\n', [one]);
  t.throws(edit(set('a.b', 1)), {
    reason: 'spec-edit-invalid',
    message: /a is neither a mapping nor a list/,
  });
  t.throws(edit(set('b.2', 1)), { message: /expected an index from 0 to 1, found "2"/ });
  t.throws(edit(append('a', 1)), { message: /isn't a list/ });
  t.throws(edit(set('a', undefined)), { message: /needs a value/ });
});
