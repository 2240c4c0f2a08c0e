import { type AST, parseRegExpLiteral } from '@eslint-community/regexpp';
import { escapeText } from '@shoal/common/log-threads';

/** One of these texts occurs in each match. */
type Choice = readonly string[];

/** Characters that no JSON library escapes. A short form has them where its line has them. */
const plain = /[\w.:-]/;
/** A short form writes `2e-3` as `0.002 s`. */
const partOfDuration = /^(\d*\.?\d*(e-?\d*)?|-\d*)$/i;
const convertedDuration = '"duration":\\s*"?[\\d.]+[eE]';
const mostTraces = 3;

/**
 * Cheap patterns that a line must all match, if it or its short form matches the expression. They can't backtrack,
 * and also work on many lines at once.
 */
export function tracesOf(expression: RegExp): RegExp[] {
  return choicesOf(parseRegExpLiteral(expression).pattern.alternatives)
    .sort((a, b) => shortest(b) - shortest(a))
    .slice(0, mostTraces)
    .map((choice) => {
      const converted = choice.some((text) => partOfDuration.test(text)) ? [convertedDuration] : [];
      return new RegExp([...choice.map(escapeText), ...converted].join('|'), expression.flags);
    });
}

/** Which lines can match in their short form although they don't match as they were written. */
export function shortFormMatters(expression: RegExp): (line: string) => boolean {
  const { pattern } = parseRegExpLiteral(expression);
  const staysInValue = (node: AST.Element | AST.Pattern): boolean => {
    if (node.type === 'Assertion') return false;
    if (node.type === 'Quantifier') return staysInValue(node.element);
    if ('alternatives' in node)
      return node.alternatives.every(({ elements }) => elements.every(staysInValue));
    return node.type === 'Character' ? node.value !== 0x20 : !new RegExp(node.raw).test(' ');
  };
  // A value is the same in both forms, unless it has escapes or is converted.
  const converted = new RegExp(convertedDuration);
  return staysInValue(pattern) ? (line) => line.includes('\\') || converted.test(line) : () => true;
}

function shortest(choice: Choice): number {
  return Math.min(...choice.map(({ length }) => length));
}

function choicesOf(alternatives: readonly AST.Alternative[]): Choice[] {
  const each = alternatives.map(({ elements }) => choicesOfSequence(elements));
  if (each.length === 1) return each.flat();
  const best = each.map((choices) => choices.sort((a, b) => shortest(b) - shortest(a))[0]);
  return best.every((choice) => choice !== undefined) ? [best.flat()] : [];
}

function choicesOfSequence(elements: readonly AST.Element[]): Choice[] {
  const choices: Choice[] = [];
  let text = '';
  for (const element of [...elements, undefined]) {
    const character = element?.type === 'Character' ? String.fromCharCode(element.value) : '';
    if (plain.test(character)) {
      text += character;
      continue;
    }
    // Each short form with a duration has an "s" that its line needn't have.
    if (text !== '' && text.toLowerCase() !== 's') choices.push([text]);
    text = '';
    const inner = element?.type === 'Quantifier' && element.min > 0 ? element.element : element;
    if (inner?.type === 'CapturingGroup' || (inner?.type === 'Group' && !inner.modifiers))
      choices.push(...choicesOf(inner.alternatives));
  }
  return choices;
}
