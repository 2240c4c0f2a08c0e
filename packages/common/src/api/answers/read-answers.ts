import { listed } from '../../base/text/listed.js';
import { chosenVariables, type Question, type Texts } from '../recipes/question.js';
import { readAnswer, type Secrecy } from './read-answer.js';

/** What a user has entered. A question without a key in `typed` gets its default. */
export interface Input {
  readonly typed: Texts;
  readonly secrecy?: Secrecy;
  /** A form remembers the input of fields that it hides, so answers only count if their questions apply. */
  readonly isForm?: boolean;
}

/** The result of `readAnswers`. */
export interface Reading {
  /** The questions that apply. */
  readonly asked: readonly Question[];
  /** Those of them that the input answers neither directly nor by implication. */
  readonly open: readonly Question[];
  /** For the recipe. */
  readonly texts: Texts;
  /** By key. They never contain a secret. */
  readonly mistakes: ReadonlyMap<string, string>;
  /** The questions whose mistake is that they have no answer. */
  readonly missing: readonly Question[];
  readonly notes: readonly string[];
}

/** What counts if a question isn't answered. */
export function defaultAnswer({ suggested, choices }: Question): string {
  return suggested ?? choices?.[0]?.value ?? '';
}

/** The one choice with which most of the `answered` questions apply, as a URL implies a download. */
function impliedChoice(
  { key, choices = [] }: Question,
  answered: readonly Question[],
  texts: Texts,
): string | undefined {
  const counts = choices.map(
    ({ value }) => answered.filter(({ when }) => when?.({ ...texts, [key]: value })).length,
  );
  const most = Math.max(...counts);
  const best = choices.filter((_, index) => counts[index] === most);
  return best.length === 1 ? best[0]?.value : undefined;
}

function unexpandedNotes(asked: readonly Question[], texts: Texts): string[] {
  const names = asked
    .flatMap(({ key, kind }) => (kind === 'environment' ? chosenVariables({ texts }, key) : []))
    .flatMap(({ name, value }) => (/\$\{\w/.test(value) ? name : []));
  return names.length === 0 ? [] : [`\${...} isn't expanded. It stays text in ${listed(names, 5)}.`];
}

/** Fills in defaults, brings each answer into the form that recipes expect, and finds all mistakes. */
export function readAnswers(questions: readonly Question[], { typed, secrecy, isForm }: Input): Reading {
  const [asked, open, missing]: [Question[], Question[], Question[]] = [[], [], []];
  const texts: Record<string, string> = {};
  const mistakes = new Map<string, string>();
  const answered = isForm ? [] : questions.filter(({ key }) => typed[key]);
  for (const question of questions) {
    const { key, kind, when } = question;
    const applies = when?.(texts) ?? true;
    if (!applies && (kind === 'upload' || !answered.includes(question))) continue;
    const given = kind === 'choice' ? typed[key] || impliedChoice(question, answered, texts) : typed[key];
    const { text, mistake } = readAnswer(question, given ?? defaultAnswer(question), secrecy);
    texts[key] = text;
    if (mistake !== undefined) mistakes.set(key, mistake);
    if (applies) asked.push(question);
    if (given === undefined) open.push(question);
  }
  for (const question of asked.filter(({ key }) => !mistakes.has(key))) {
    const text = texts[question.key] ?? '';
    const mistake = question.isRequired && text === '' ? 'This is required' : question.mistake?.(text, texts);
    if (mistake === undefined) continue;
    mistakes.set(question.key, mistake);
    if (text === '') missing.push(question);
  }
  return { asked, open, texts, mistakes, missing, notes: unexpandedNotes(asked, texts) };
}
