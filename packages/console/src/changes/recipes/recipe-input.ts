import type { NodeSelector } from '@shoal/common';
import {
  freeName,
  questionsOf,
  type Reading,
  readAnswers,
  type Secrecy,
  type Texts,
} from '@shoal/common/answers';
import {
  type Addition,
  type Recipe,
  type RecipeContext,
  recipeNameMistake,
  suggestedNodes,
} from '@shoal/common/recipes';
import { releaseName } from '@shoal/common/send-upload';
import { blankSecrets } from '../../data/drafts/secret-text.js';

/** A file that the controller has received. */
export interface Uploaded {
  /** Its name on the user's machine. */
  readonly file: string;
  readonly sha256: string;
  readonly bytes: number;
}

/** What the user has entered into a recipe's form. */
export interface RecipeInput {
  readonly name: string;
  readonly nodes: NodeSelector;
  /** Only the fields that were touched, so that the others follow their defaults. */
  readonly typed: Texts;
  readonly secrecy: Secrecy;
  readonly upload?: Uploaded | undefined;
}

/** What the input means. `mistakes` can also have the key `name`. */
export type Evaluated = Reading & Addition;

/** An untouched form. */
export function initialInput(recipe: Recipe, around: RecipeContext): RecipeInput {
  return {
    name: freeName(recipe.name, (name) => recipeNameMistake(recipe, name, around) !== undefined),
    nodes: suggestedNodes(recipe, around.nodes ?? []),
    typed: {},
    secrecy: {},
  };
}

/** What a draft may store. That excludes all variables, because it is only a guess which are secrets. */
export function withoutSecrets(recipe: Recipe, around: RecipeContext, input: RecipeInput): RecipeInput {
  const safe = recipe.questions(around).filter(({ kind }) => kind !== 'password' && kind !== 'environment');
  const typed = Object.entries(input.typed).map(([key, text]) => [
    key,
    safe.some((one) => one.key === key) ? text : '',
  ]);
  return { ...input, typed: blankSecrets(Object.fromEntries(typed)) };
}

/** Reads the answers, and passes them to the recipe. */
export function evaluate(recipe: Recipe, around: RecipeContext, input: RecipeInput): Evaluated {
  const { name, nodes, secrecy, upload } = input;
  const questions = questionsOf(recipe, around, input);
  const typed = { ...input.typed };
  for (const { key, kind } of questions)
    if (kind === 'upload' && upload) typed[key] = `${releaseName(name, upload.file)}@sha256:${upload.sha256}`;
  const reading = readAnswers(questions, { typed, secrecy, isForm: true });
  const addition = recipe.add({ name, nodes, texts: reading.texts }, around);
  const mistakes = new Map(reading.mistakes);
  const nameMistake = recipeNameMistake(recipe, name, around);
  if (nameMistake !== undefined) mistakes.set('name', nameMistake);
  return { ...reading, ...addition, mistakes, notes: [...addition.notes, ...reading.notes] };
}
