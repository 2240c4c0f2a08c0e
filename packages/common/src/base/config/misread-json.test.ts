import t from 'tap';
import { commentTraces } from './misread-json.js';
import { checkJson, parseYaml } from './yaml-document.js';

const read = (json: string) => parseYaml(`a: ${json.replaceAll('\n', '\n  ')}\n`, 'f');

/** YAML accepts each of them. */
const commented = [
  '{\n// Check the token\n"auth": {}\n}',
  '{\n//token\n"auth": {}\n}',
  '{\n//\n"auth": {}\n}',
  '{\n// one, two\n"auth": {}\n}',
  '{\n//one, two\n"auth": {}\n}',
  '{\n"a": 1, // why\n"auth": {}\n}',
  '{\n/* why */ "auth": {}\n}',
  '{\n/*why*/"auth": {}\n}',
  '{\n/**\n * why\n */\n"auth": {}\n}',
  '{\n// why\nauth: {}\n}',
  '{\n"on": false // for now\n}',
  '{\n"rate": 5 /* a second */, "b": 1\n}',
  '{\n"on": /* for now */ false\n}',
  '[\n// the office\n"10.0.0.0/8"\n]',
  '[\n// "admin",\n"user"\n]',
];

t.test(
  'a comment in JSON is refused at its line, but a stored text opens and shows its traces',
  async (t) => {
    for (const json of commented) {
      const document = read(json);
      t.throws(() => checkJson(document), { message: /^f:2:\d+: .*start no comment/ }, json);
      t.equal([...commentTraces(document.value)].length, 1, json);
    }
  },
);

t.test('other mistakes in JSON name their cause', async (t) => {
  for (const [json, message] of [
    ['{\n"a": "b" // why\n}', /^f:2:.*start no comment/],
    ['{\n// TODO: check\n"a": 1\n}', /^f:2:.*start no comment/],
    ['[\n// first\n{ "a": 1 }\n]', /^f:2:.*start no comment/],
    ['{\n"a":true\n"auth":"on"\n}', /^f:2:.*expected a comma/],
    ['[\n80\n443\n]', /^f:2:.*expected a comma/],
    ['{\n; why\n"auth": {}\n}', /^f:2:.*before "auth"/],
    ['{\n\u00a0"auth": {}\n}', /^f:2:.*before "auth".*U\+00A0/],
  ] as const)
    t.throws(() => checkJson(read(json)), { message }, json);
});

t.test('what only looks like a comment is accepted without a warning', async (t) => {
  for (const yaml of [
    '[/*, /api/*/, /*/x/*/y,\n/*.js, /**/*.css, //cdn.example/a,\nhttps://a.example]',
    '[sh, -c, ls /* /tmp/*/,\n.a // .b, 7 // 2]',
    '{ body: /* empty */, /*: all,\n//registry.example/: token }',
    '{\n"//": "a note", "// why": ["a", "note"], "b": "// text" # comment\n}',
    '{\n"// about \\"b\\" here": "a note"\n}',
    '|\n// A script\nrun("x")',
    '|\n// A script\nimport "x"',
  ])
    t.strictSame([...commentTraces(checkJson(read(yaml)).value)], [], yaml);
});
