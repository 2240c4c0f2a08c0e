import t from 'tap';
import { Document } from 'yaml';
import { parameterMistakes } from '../../model/references/parameters.js';
import { parseSpec } from '../../model/spec/parse-spec.js';
import { renameNodes } from '../../model/spec/rename-nodes.js';
import { ShoalError } from '../errors/shoal-error.js';
import { parseYaml, parseYamlAsync } from './yaml-document.js';

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');
const specOf = (count: number, service: string): string =>
  `cluster: shop\nservices:\n${lines(count, (index) => `  s${index}: ${service}`)}`;

function refusal(run: () => unknown): ShoalError | undefined {
  try {
    run();
    return undefined;
  } catch (thrown) {
    return ShoalError.from(thrown);
  }
}

t.test('an error lists the first 100 problems, and says if there are more', async (t) => {
  const misspelled = (count: number) =>
    refusal(() => parseSpec(specOf(count, '{blueprnt: web, nodes: all}'), 'x.yaml'));
  t.match(misspelled(100), { message: /^x.yaml:3:8: unknown key .*\(and 99 more\)$/, hint: undefined });
  t.match(misspelled(300), { message: /^x.yaml:3:8: .*\(and at least 100 more\)$/, hint: /^Not all/ });
  t.equal(misspelled(300)?.problems.length, 100);
  t.equal(refusal(() => parseYaml('a: 1\n'.repeat(300), 'x.yaml'))?.problems.length, 100);
});

t.test('references to secrets are no mistakes, and hide none that follow them', async (t) => {
  const schema = { type: 'array', description: '', items: { type: 'string', pattern: '^/' } } as const;
  const value = [...Array.from({ length: 300 }, () => ({ secret: 'key' })), 'relative'];
  t.same(
    parameterMistakes(schema, value, []).map(({ path }) => path),
    [[300]],
  );
});

t.test('an alias means the last anchor before it', async (t) => {
  const document = parseYaml('a: &x {k: 1}\nb: *x\nc: &x {k: 2}\nd: {<<: *x}\n', 'x.yaml');
  t.match(document.value, { b: { k: 1 }, d: { k: 2 } });
  t.same([document.positionOf(['b', 'k']).line, document.positionOf(['d', 'k']).line], [1, 3]);
});

t.test("renaming a node doesn't convert the spec once for each mention", async (t) => {
  const on = (node: string) => specOf(50, `{blueprint: web, nodes: [${node}], perNode: {${node}: {a: a}}}`);
  const conversions = t.capture(Document.prototype, 'toJS', Document.prototype.toJS);
  t.equal(await renameNodes(on('a'), new Map([['a', 'b']])), on('b'));
  t.ok(conversions().length < 10);
});

t.test('other work runs while a long text is parsed asynchronously', async (t) => {
  let turns = 0;
  const count = (): void => {
    turns += 1;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  t.teardown(() => clearImmediate(next));
  const text = lines(10_000, (index) => `k${index}: ${index}`);
  const document = await parseYamlAsync(text, 'long.yaml');
  t.ok(turns >= 5, `${turns} turns`);
  t.match(document.value, { k0: 0, k9999: 9999 });
  t.match(document.positionOf(['k9999']), { line: 10_000, column: 8 });
  await t.rejects(parseYamlAsync(`${text}k7: 1\n`, 'long.yaml'), { message: /^long\.yaml:10001:1: / });
});
