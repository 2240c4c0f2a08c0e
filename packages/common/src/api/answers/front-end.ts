import type { Answers, Question, Texts } from '../recipes/question.js';
import type { Addition, Recipe, RecipeContext } from '../recipes/recipe.js';

/** The recipe's questions. Those with nothing to choose from count as advanced. */
export function questionsOf(
  recipe: Recipe,
  around: RecipeContext,
  place: Pick<Answers, 'name' | 'nodes'>,
): Question[] {
  // Those that the spec creates belong to other services.
  const hasCertificates = around.certificates.some(({ name }) => !around.spec.create?.certificates?.[name]);
  return recipe.questions(around, place).map((question) => {
    const isSettled = question.kind === 'certificate' ? !hasCertificates : question.choices?.length === 1;
    return isSettled ? { ...question, isAdvanced: true } : question;
  });
}

/** The names of the new services, and of the existing ones that change. */
export function servicesOf({ edits }: Addition): { added: string[]; shared: string[] } {
  const paths = edits.map(({ path }) => path).filter(([root]) => root === 'services');
  const added = paths.filter(({ length }) => length === 2).map(([, name = '']) => name);
  const all = new Set(paths.map(([, name = '']) => name));
  return { added, shared: [...all].filter((name) => !added.includes(name)) };
}

/** For `spec.edit`, which only needs their names. */
export function assumedSecrets(passwords: Texts): { newSecrets?: Texts } {
  const names = Object.keys(passwords);
  return names.length === 0 ? {} : { newSecrets: Object.fromEntries(names.map((name) => [name, ''])) };
}

/** The key of the answer that causes a problem at this path of the spec, or `nodes`. Undefined: none. */
export function causeOf(path: string, asked: readonly Question[]): string | undefined {
  return (
    asked.find(({ at }) => at?.test(path))?.key ??
    (/^\/services\/[^/]+\/nodes/.test(path) ? 'nodes' : undefined)
  );
}
