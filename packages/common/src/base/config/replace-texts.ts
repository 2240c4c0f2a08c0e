import { loadYaml } from '../lazy.js';
import { withPlainLineEnds } from '../text/decode-text.js';
import { runYielding } from '../time/coroutine.js';
import { composeYaml } from './compose-yaml.js';

/**
 * A valid YAML text with `replace` applied to its comments, and to the texts and numbers below one of the keys `within`.
 * That includes everything with an anchor, which may be used there. The rest keeps its form.
 */
export async function replaceTexts(
  given: string,
  within: readonly string[],
  replace: (text: string) => string,
): Promise<string> {
  const { LineCounter, isNode, isPair, isScalar, visit } = loadYaml();
  const yaml = withPlainLineEnds(given.replace(/^\uFEFF/, ''));
  const isCovered = (node: unknown): boolean =>
    isPair(node)
      ? isScalar(node.key) && within.includes(String(node.key.value))
      : isNode(node) && 'anchor' in node && node.anchor !== undefined;
  let [result, done] = ['', 0];
  const copyUpTo = (end: number): void => {
    result += yaml.slice(done, end).replace(/#.*/g, (comment) => replace(comment));
  };
  visit(await runYielding(composeYaml(yaml, new LineCounter())), {
    Scalar(key, node, ancestors) {
      const [start = done, end = done] = node.range ?? [];
      const [source, text] = [yaml.slice(start, end), String(node.value)];
      const isText = key !== 'key' && ['string', 'number'].includes(typeof node.value);
      const next = isText && [node, ...ancestors].some(isCovered) ? replace(text) : text;
      copyUpTo(start);
      // A block's range includes its last line end.
      result += next === text ? source : JSON.stringify(next) + (source.endsWith('\n') ? '\n' : '');
      done = end;
    },
  });
  copyUpTo(yaml.length);
  return result;
}
