/** What a recipe asks, and the answers that it gets. This module works in browsers. */

import type { NodeSelector } from '../../model/spec/spec.js';

/** Answers by the keys of their questions. */
export type Texts = Readonly<Record<string, string>>;

/** One of the answers to a question of the kind `choice`. */
export interface Choice {
  /** What users of `shoal init` type, such as `new` or the name of a service. */
  readonly value: string;
  readonly label: string;
}

/** The kinds of questions, with the text that a recipe gets for each. An optional answer can also be empty. */
export type QuestionKind =
  /** Text of several lines. */
  | 'lines'
  /** An item on each line. Users can also separate them with commas or spaces. */
  | 'list'
  /** As typed, with its spaces. */
  | 'password'
  /** The name of a stored one, or empty for a new one. */
  | 'certificate'
  /** `yes` or empty. */
  | 'flag'
  /** The digits of a number from 1 to 65535. */
  | 'port'
  /** A host name in lower-case ASCII. */
  | 'host'
  /** The `value` of one of `choices`. */
  | 'choice'
  /** The value for the main service's parameter `upload`. */
  | 'upload'
  /** Users give a `.env` file. See `chosenVariables`. */
  | 'environment'
  /** See `chosenNodes`. */
  | 'nodes';

/** One thing that a recipe asks for. Its functions get the answers to the questions before it. */
export interface Question {
  readonly key: string;
  readonly label: string;
  readonly hint: string;
  /** Default: a line of text. */
  readonly kind?: QuestionKind;
  /** With only one, nobody is asked. */
  readonly choices?: readonly Choice[];
  /** Otherwise it isn't asked, and has no answer. */
  readonly when?: (texts: Texts) => boolean;
  /** The default. That of a choice is its first one, and gives way to one that the given answers need. */
  readonly suggested?: string;
  readonly isRequired?: boolean;
  /** Few need it: the console folds it away, and a terminal doesn't ask. */
  readonly isAdvanced?: boolean;
  /** What is wrong with an answer, also with an empty one. Unlike `when`, it gets all answers. */
  readonly mistake?: (text: string, texts: Texts) => string | undefined;
  /** Matches the paths of the spec's problems that this answer causes. */
  readonly at?: RegExp;
}

/** `name` is that of the main service, and the start of all other names. */
export interface Answers {
  readonly name: string;
  readonly nodes: NodeSelector;
  readonly texts: Texts;
}

/** A variable of a `.env` file. */
export interface Variable {
  readonly name: string;
  readonly value: string;
  /** Its value must stay out of the spec. */
  readonly isSecret: boolean;
}

/** The answer to a question of the kind `nodes`. Its text is JSON, or empty for the recipe's own nodes. */
export function chosenNodes({ nodes, texts }: Answers, key: string): NodeSelector {
  return texts[key] ? (JSON.parse(texts[key]) as NodeSelector) : nodes;
}

/** The answer to a question of the kind `environment`. Its text is JSON, or empty. No name is there twice. */
export function chosenVariables({ texts }: Pick<Answers, 'texts'>, key: string): readonly Variable[] {
  return JSON.parse(texts[key] || '[]') as Variable[];
}
