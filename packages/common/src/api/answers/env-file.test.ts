import t from 'tap';
import { parseEnvFile } from './env-file.js';

t.test('values are read as programs read them, and nothing is expanded', async (t) => {
  for (const [text, value] of [
    ['\ufeff# note\r\n\r\n export A = b c \r\n', 'b c'],
    ['A=1\rA=007', '007'],
    ['A=pass#word # note', 'pass#word'],
    ['A= # note', ''],
    ['A="" # note', ''],
    ['A=" b # c "', ' b # c '],
    ['A="one\r\nB=two"', 'one\nB=two'],
    [String.raw`A="a\nb\"c\\n\d"`, 'a\nb"c\\n\\d'],
    [String.raw`A='a\n"b"'`, 'a\\n"b"'],
    [String.raw`A="a\tb"`, 'a\tb'],
    [String.raw`A='Let\'s'`, "Let's"],
    [String.raw`A='C:\'`, 'C:\\'],
    ['FROM_THE_SHELL\nA: b: c', 'b: c'],
    ['A={"b": "c=="}', '{"b": "c=="}'],
    [`A="\${B} {{ c }} $(d)"`, `\${B} {{ c }} $(d)`],
  ] as const)
    t.strictSame(parseEnvFile(text), new Map([['A', value]]), JSON.stringify(text));
});

t.test("a mistake names its line, and doesn't quote it", async (t) => {
  for (const line of ['hush', 'B:hush', '1B=hush', 'B="hush', "B='a'hush", 'B=“hush”'])
    t.match(parseEnvFile(`A='1\n2'\n${line}\nC="3"`), { mistake: /^Line 3: (?!.*hush)/ }, line);
});

t.test('a file past the limits is refused', async (t) => {
  t.match(parseEnvFile('#'.repeat(300_000)), { mistake: '256 KiB' });
  t.match(parseEnvFile(Array.from({ length: 501 }, (_, n) => `A${n}=`).join('\n')), {
    mistake: '500 variables',
  });
});
