import { meantOrKnown } from '../../base/config/nearest.js';
import { bareHost, cleanHost, cleanText } from '../../base/text/typed-text.js';
import { isSecretVariable } from '../../model/secrets/secret-variable.js';
import type { NodeSelector } from '../../model/spec/spec.js';
import type { Question, QuestionKind, Variable } from '../recipes/question.js';
import { parseEnvFile } from './env-file.js';

/** Whether variables are secrets, by name, where the user has decided. */
export type Secrecy = Readonly<Record<string, boolean>>;

/** A recipe can take `text` even with a mistake, for a preview. */
interface Answer {
  readonly text: string;
  readonly mistake?: string;
}

/** The controller refuses a shorter secret. */
export const isTooShort = (value: string): boolean => value !== '' && value.trim().length < 4;

const itemsOf = (typed: string): string[] => [...new Set(cleanText(typed).match(/[^\s,]+/g))];

/** `all`, or names with commas or spaces between them. */
export function readNodes(typed: string): 'all' | string[] {
  const names = itemsOf(typed);
  return names.join() === 'all' ? 'all' : names;
}

function flag(typed: string): Answer {
  const word = cleanText(typed);
  if (/^(yes|y|true|on|1)$/i.test(word)) return { text: 'yes' };
  if (/^(no|n|false|off|0|)$/i.test(word)) return { text: '' };
  return { text: '', mistake: `Expected yes or no, found "${word}"` };
}

function port(typed: string): Answer {
  const digits = cleanText(typed).normalize('NFKC');
  if (digits === '') return { text: '' };
  const number = /^\d+$/.test(digits) ? Number(digits) : 0;
  if (number >= 1 && number <= 65535) return { text: `${number}` };
  return { text: '', mistake: `Expected a port from 1 to 65535, found "${digits}"` };
}

function host(typed: string): Answer {
  const text = bareHost(typed);
  if (cleanText(typed) === '' || /^((\*\.)?[\w-]+(\.[\w-]+)*|[\da-f]*(:[\da-f]*){2,7})$/.test(text))
    return { text };
  return { text: '', mistake: `Expected one host name such as shop.example, found "${cleanText(typed)}"` };
}

function choice(typed: string, { choices = [] }: Question): Answer {
  const [text, values] = [cleanText(typed).toLowerCase(), choices.map(({ value }) => value)];
  if (values.includes(text)) return { text };
  return { text: '', mistake: `"${cleanText(typed)}" can't be chosen${meantOrKnown(text, values)}` };
}

function nodes(typed: string): Answer {
  const text = cleanText(typed);
  if (text === '') return { text };
  try {
    const selector: NodeSelector = /^["[{]/.test(text) ? JSON.parse(text) : readNodes(text);
    return { text: JSON.stringify(selector) };
  } catch {
    return { text: '', mistake: `Expected names with commas between them, found "${text}"` };
  }
}

function environment(typed: string, _: Question, secrecy: Secrecy): Answer {
  const values = parseEnvFile(typed);
  if ('mistake' in values) return { text: '', ...values };
  const variables = [...values].map(([name, value]): Variable => {
    const isSecret = Object.hasOwn(secrecy, name) ? secrecy[name] === true : isSecretVariable(name, value);
    return { name, value, isSecret };
  });
  const short = variables.find(({ value, isSecret }) => isSecret && isTooShort(value));
  return {
    text: variables.length === 0 ? '' : JSON.stringify(variables),
    ...(short && {
      mistake: `A secret needs at least 4 characters. Make ${short.name} longer, or a plain variable`,
    }),
  };
}

function line(typed: string): Answer {
  const text = cleanText(typed);
  return { text: /^https?:\/\/\S+$/i.test(text) ? cleanHost(text) : text };
}

const readers: Record<QuestionKind, (typed: string, question: Question, secrecy: Secrecy) => Answer> = {
  flag,
  port,
  host,
  choice,
  nodes,
  environment,
  certificate: line,
  upload: line,
  lines: (typed) => ({ text: typed.replace(/\r\n?/g, '\n').trim() }),
  list: (typed) => ({ text: itemsOf(typed).join('\n') }),
  password: (text) => ({ text, ...(isTooShort(text) && { mistake: 'Use at least 4 characters' }) }),
};

/** Turns what a user typed into the text that `QuestionKind` describes. */
export function readAnswer(question: Question, typed: string, secrecy: Secrecy = {}): Answer {
  return question.kind === undefined ? line(typed) : readers[question.kind](typed, question, secrecy);
}
