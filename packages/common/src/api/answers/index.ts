/** How `shoal init` and the console read the answers to a recipe (`@shoal/common/answers`). It works in browsers. */

export { chosenVariables, type Texts, type Variable } from '../recipes/question.js';
export { freeName } from '../recipes/recipe.js';
export { assumedSecrets, causeOf, questionsOf, servicesOf } from './front-end.js';
export { isTooShort, readNodes, type Secrecy } from './read-answer.js';
export { defaultAnswer, type Reading, readAnswers } from './read-answers.js';
