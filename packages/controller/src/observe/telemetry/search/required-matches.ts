import { type AST, parseRegExpLiteral } from '@eslint-community/regexpp';
import { escapeText } from '@shoal/common/log-threads';
import type { RequiredMatch } from '../packs/prefilter.js';

/** One of these texts occurs in each match. */
type Choice = readonly string[];

/** Characters that no JSON library escapes. A short form has them where its line has them. */
const plain = /[\w.:-]/;
/** A short form writes `2e-3` as `0.002 s`. */
const partOfDuration = /^(\d*\.?\d*(e-?\d*)?|-\d*)$/i;
const convertedDuration = '"duration":\\s*"?[\\d.]+[eE]';
const mostTraces = 3;
/** Shorter texts occur in most lines. */
const shortestRare = 3;
/** How many characters of a repeated class are looked for. */
const shortestRun = 5;
const longestRun = 16;

/**
 * Cheap patterns that a line must all match, if it or its short form matches the expression. They can't backtrack.
 */
export function requiredMatchesOf(expression: RegExp): RegExp[] {
  return bestChoices(expression).map((choice) => new RegExp(sourcesOf(choice).join('|'), expression.flags));
}

/** The same for a `Prefilter`. It is faster with an expression for each alternative, and without frequent ones. */
export function prefilterMatchesOf(expression: RegExp): RequiredMatch[] {
  const choices = bestChoices(expression);
  const rare = choices.filter((choice) => shortest(choice) >= shortestRare);
  const cheap = rare.filter((choice) => !mayBeConverted(choice));
  const [best] = [...rare.map(sourcesOf), ...runsOf(expression), ...choices.map(sourcesOf)];
  const traces = cheap.length > 0 || best === undefined ? cheap.map(sourcesOf) : [best];
  return traces.map((sources) => sources.map((source) => new RegExp(source, `g${expression.flags}`)));
}

/** Which lines can match in their short form although they don't match as they were written. */
export function shortFormMatters(expression: RegExp): (line: string) => boolean {
  // A value is the same in both forms, unless it has escapes or is converted.
  const converted = new RegExp(convertedDuration);
  return staysInValue(parseRegExpLiteral(expression).pattern)
    ? (line) => line.includes('\\') || converted.test(line)
    : () => true;
}

function staysInValue(node: AST.Element | AST.Pattern): boolean {
  if (node.type === 'Assertion') return false;
  if (node.type === 'Quantifier') return staysInValue(node.element);
  if ('alternatives' in node) return node.alternatives.every(({ elements }) => elements.every(staysInValue));
  return node.type === 'Character' ? node.value !== 0x20 : !new RegExp(node.raw).test(' ');
}

/** Traces of repeated classes such as `\d{12}`, the longest first. They include the lines of `shortFormMatters`. */
function runsOf(expression: RegExp): string[][] {
  const { pattern } = parseRegExpLiteral(expression);
  if (pattern.alternatives.length > 1 || !staysInValue(pattern)) return [];
  return (
    (pattern.alternatives[0]?.elements ?? [])
      .filter((element) => element.type === 'Quantifier')
      .filter(
        ({ min, element }) => min >= shortestRun && ['CharacterClass', 'CharacterSet'].includes(element.type),
      )
      .sort((a, b) => b.min - a.min)
      // V8 only skips ahead in the text if the class is written out.
      .map(({ min, element }) => [element.raw.repeat(Math.min(min, longestRun)), '\\\\', convertedDuration])
  );
}

function bestChoices(expression: RegExp): Choice[] {
  return choicesOf(parseRegExpLiteral(expression).pattern.alternatives)
    .sort((a, b) => shortest(b) - shortest(a))
    .slice(0, mostTraces);
}

function mayBeConverted(choice: Choice): boolean {
  return choice.some((text) => partOfDuration.test(text));
}

function sourcesOf(choice: Choice): string[] {
  return [...choice.map(escapeText), ...(mayBeConverted(choice) ? [convertedDuration] : [])];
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
