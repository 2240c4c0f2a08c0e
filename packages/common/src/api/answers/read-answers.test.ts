import t from 'tap';
import { chosenVariables, type Question, type QuestionKind } from '../recipes/question.js';
import { readAnswers } from './read-answers.js';

const question = (key: string, more: Partial<Question>): Question => ({ key, label: key, hint: '', ...more });
const read = (kind: QuestionKind | undefined, a: string, secrecy = {}) =>
  readAnswers([question('a', kind ? { kind } : {})], { typed: { a }, secrecy });

t.test('all spellings of an answer give the same text', async (t) => {
  for (const [kind, a, spellings] of [
    ['flag', 'yes', ['Yes ', 'y', 'TRUE', 'on', '1']],
    ['flag', '', ['no', 'N', 'false', 'off', '0', ' ']],
    ['port', '443', ['\u00a0443', '0443', '４４３']],
    ['host', 'xn--bcher-kva.example', [' Bücher.example.\u200b', 'https://bücher.example/']],
    ['list', 'a\nb', ['a, b', 'a\r\nb\n', 'a b a']],
    ['nodes', '["a","b"]', ['a,b', '["a", "b"]']],
    ['password', ' hush ', [' hush ']],
    [undefined, 'https://xn--bcher-kva.example/A', [' https://bücher.example/A']],
  ] as const)
    for (const typed of spellings) {
      const { texts, mistakes } = read(kind, typed);
      t.strictSame([texts, mistakes.size], [{ a }, 0], typed);
    }
});

t.test('an unclear answer is a mistake', async (t) => {
  for (const [kind, spellings] of [
    ['flag', ['nein', '2']],
    ['port', ['0', '65536', '1e3', '8,443']],
    ['host', ['a.example b.example', 'a.example/shop', 'a.example:8443', 'https://']],
    ['nodes', ['[a']],
    ['password', ['abc']],
    ['environment', ['A 1', 'PASSWORD=abc']],
  ] as const)
    for (const typed of spellings) t.ok(read(kind, typed).mistakes.has('a'), typed);
});

t.test('an answer implies the choice that it needs, except in a form', async (t) => {
  const sources = ['file', 'image'];
  const questions = [
    question('source', { kind: 'choice', choices: sources.map((value) => ({ value, label: value })) }),
    ...sources.map((key) => question(key, { isRequired: true, when: ({ source }) => source === key })),
  ];
  const typed = { image: 'shop' };
  t.strictSame(readAnswers(questions, { typed }).texts, { source: 'image', ...typed });
  const form = readAnswers(questions, { typed, isForm: true });
  t.strictSame([form.texts, form.missing], [{ source: 'file', file: '' }, [questions[1]]]);
  t.match(
    readAnswers(questions, { typed: { source: 'imgae' } }).mistakes.get('source'),
    'did you mean "image"',
  );
});

t.test('secrets are found by name or value, unless the user decides', async (t) => {
  const isSecret = (line: string, secrecy = {}) =>
    chosenVariables(read('environment', line, secrecy), 'a')[0]?.isSecret;
  for (const line of [
    'db_pass=hush',
    'SECRET_KEY_BASE=hush',
    'apiKey=hush',
    'A=redis://:a/b@c',
    'A=Host=a;Pwd=b',
    `A=${'a1'.repeat(10)}`,
  ])
    t.equal(isSecret(line), true, line);
  for (const line of [
    'TOKEN_TTL=3600',
    'MAIL_PASSWORD=null',
    'APP_KEY=',
    'KEYCLOAK_URL=https://id.example',
    'constructor=abcd',
  ])
    t.equal(isSecret(line), false, line);
  t.same([isSecret('A=hush', { A: true }), isSecret('KEY=open', { KEY: false })], [true, false]);
});
