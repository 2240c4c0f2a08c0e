/** How `shoal init` and the console read the answers to a recipe (`@shoal/common/answers`). It works in browsers. */

export { chosenVariables, type Texts, type Variable } from '../question.js';
export { readNodes, type Secrecy } from './read-answer.js';
export { causeOf, defaultAnswer, type Reading, readAnswers } from './read-answers.js';
