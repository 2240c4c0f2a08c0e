import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { meantOrKnown, ShoalError } from '@shoal/common';
import type { Reading, Texts } from '@shoal/common/answers';
import type { Question, Recipe } from '@shoal/common/recipes';
import { cleanText } from '@shoal/common/words';
import { Help, InvalidArgumentError } from 'commander';
import { readNamedFile } from '../license/files.js';

/** Collects the arguments `SETTING=VALUE`. */
export function collectSettings(text: string, earlier: Texts = {}): Texts {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected SETTING=VALUE, such as host=shop.example.');
  return { ...earlier, [cleanText(text.slice(0, at))]: text.slice(at + 1) };
}

/** No shell has seen the answer to a question. */
const pathIn = (text: string): string =>
  text
    .trim()
    .replace(/^@/, '')
    .replace(/^~(?=\/)/, homedir);

/** Whether the setting `environment` has the variables themselves, instead of a file's name. */
export function isInline(text: string): boolean {
  return /^\s*\w+\s*=/.test(text);
}

/** Quotes and # are part of these values, because the shell has removed its own. */
function asEnvFile(inline: string): string {
  return inline.replace(/=(.*)/g, (_, value: string) => `="${value.trim().replace(/["\\]/g, '\\$&')}"`);
}

/** Reads the file that a setting names. An upload stays a path. @throws ShoalError if the file can't be used */
export async function loadSetting({ key, kind }: Question, text: string): Promise<string> {
  if (text.trim() === '' || !['environment', 'upload', 'password'].includes(kind ?? '')) return text;
  if (kind === 'environment' && isInline(text)) return asEnvFile(text);
  const path = pathIn(text);
  if (kind === 'password') {
    if (text.startsWith('@') && existsSync(path)) return (await readNamedFile(path)).replace(/\r?\n$/, '');
    throw new ShoalError('argument-invalid', `Expected ${key}=@FILE, with a file that has the password`, {
      hint: 'Other users of this host can see the arguments of a command.',
    });
  }
  if (existsSync(path)) return kind === 'upload' ? path : readNamedFile(path);
  // It may be a file's content, with secrets.
  throw new ShoalError(
    'file-not-found',
    /[=\n]/.test(path) ? `Expected ${key}=FILE` : `${path} doesn't exist`,
  );
}

/** `loadSetting` for all. @throws ShoalError if one is unknown */
export async function loadSettings(
  { id }: Recipe,
  questions: readonly Question[],
  given: Texts,
): Promise<Texts> {
  const typed: Record<string, string> = {};
  const keys = questions.map(({ key }) => key);
  for (const [key, text] of Object.entries(given)) {
    const question = questions[keys.indexOf(key)];
    if (question === undefined) {
      const advice = key === 'name' || key === 'nodes' ? `; use --${key}` : meantOrKnown(key, keys);
      throw new ShoalError('argument-invalid', `${id} has no setting "${key}"${advice}`);
    }
    typed[key] = await loadSetting(question, text);
  }
  return typed;
}

const placeholders: Partial<Record<string, string>> = {
  flag: 'yes|no',
  port: 'PORT',
  list: 'A,B',
  nodes: 'A,B',
  upload: 'PATH',
  environment: 'FILE',
  password: '@FILE',
};

/** Such as `cache=yes|no`. */
function usageOf({ key, kind = 'lines', choices }: Question): string {
  if (key === 'name' || key === 'nodes') return `--${key} ${key.toUpperCase()}`;
  const values = choices?.flatMap(({ value }) =>
    ['new', 'outside'].includes(value) ? [value, 'SERVICE'] : value,
  );
  return `${key}=${values?.join('|') ?? placeholders[kind] ?? 'VALUE'}`;
}

/** The help for each question: its label, and its hint below that. */
export function settingLines(questions: readonly Question[]): string[] {
  return questions.map((question, index) => {
    const { label, hint, suggested, isRequired, when } = question;
    const cause = questions
      .slice(0, index)
      .flatMap(({ key, kind, choices }) =>
        (choices ?? [{ value: kind === 'flag' ? 'yes' : 'VALUE' }]).map(({ value }) => ({ key, value })),
      )
      .find(({ key, value }) => when?.({ [key]: value }));
    const required = cause ? ` (required with ${cause.key}=${cause.value})` : ' (required)';
    const need = suggested ? ` (default: ${suggested})` : isRequired ? required : '';
    // Hints are written for forms, in which a list has several lines.
    const advice = hint.replace(/(One|A path) on each line/, 'Separated by commas');
    const text = new Help().boxWrap(`${label}${need}\n${advice}`.trim(), 70);
    return `  ${usageOf(question).padEnd(25)}  ${text.replaceAll('\n', '\n'.padEnd(30))}`;
  });
}

/** Lists all that is wrong or missing. */
export function refusal({ id }: Recipe, { mistakes, missing, open, texts }: Reading): ShoalError {
  const wrong = [...mistakes].filter(([key]) => !missing.some((one) => one.key === key));
  const lines = wrong.map(([key, text]) => `${key === 'name' ? '--name' : key}: ${text}`);
  if (missing.length > 0) lines.unshift(`${id} needs ${missing.map(usageOf).join(' and ')}`);
  const alternatives = open.flatMap(({ key, choices = [] }) =>
    choices
      .filter(({ value }) => missing.some(({ when }) => when?.({ ...texts, [key]: value }) === false))
      .map(({ value, label }) => `Or ${key}=${value}: ${label}.`),
  );
  const hints = missing.map(
    ({ key, label, hint, isRequired }) => `${key}: ${label}. ${isRequired ? hint : mistakes.get(key)}`,
  );
  return new ShoalError(wrong.length > 0 ? 'argument-invalid' : 'argument-missing', lines.join('\n'), {
    hint: [...hints, ...alternatives, 'List all settings: shoal init --help'].join('\n'),
  });
}
