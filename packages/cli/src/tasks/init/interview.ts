import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { messageOf, ShoalError } from '@shoal/common';
import { defaultAnswer, type Reading, type Texts } from '@shoal/common/answers';
import type { Question } from '@shoal/common/recipes';
import type { CommandContext } from '../../terminal/context.js';
import { loadSetting } from './settings.js';

const formats: Partial<Record<string, string>> = {
  flag: ' (yes or no)',
  list: ' (with commas between them)',
  nodes: ' (with commas between them)',
  upload: ' (path of a file or folder)',
  environment: ' (path of a file)',
  password: ' (not shown)',
  certificate: ' (name of a stored one, or empty for a new one)',
};

/** One for all questions, so that no line is lost if several are pasted. */
function openTerminal(): { ask(question: Question): Promise<string>; close(): void } {
  let isHidden = false;
  const output = new Writable({
    write(chunk, _encoding, done) {
      if (!isHidden) process.stderr.write(chunk);
      done();
    },
  });
  Object.defineProperty(output, 'columns', { get: () => process.stderr.columns });
  const terminal = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 });
  const lines = terminal[Symbol.asyncIterator]();
  let isClosed = false;
  // By Ctrl-C or Ctrl-D.
  terminal.once('close', () => {
    isClosed = true;
  });
  return {
    async ask(question) {
      const { label, kind, choices } = question;
      const usual = defaultAnswer(question) || (kind === 'flag' ? 'no' : '');
      terminal.setPrompt(`${label}${formats[kind ?? ''] ?? ''}${usual && ` [${usual}]`}: `);
      if (!isClosed) terminal.prompt();
      isHidden = kind === 'password';
      const { done, value } = await lines.next();
      if (done || isHidden) process.stderr.write('\n');
      isHidden = false;
      if (done || isClosed) throw new ShoalError('cancelled', 'Cancelled. Nothing was written');
      return value.trim() === '' ? usual : (choices?.[Number(value) - 1]?.value ?? value);
    },
    close: () => terminal.close(),
  };
}

/** Whether a person can answer. */
export function canAsk({ json }: CommandContext): boolean {
  return !json && process.stdin.isTTY && process.stderr.isTTY;
}

/** Undefined: the interview is over. */
export function nextQuestion({ asked, open, mistakes }: Reading): Question | undefined {
  return asked.find(
    (one) => mistakes.has(one.key) || (open.includes(one) && !one.isAdvanced && one.kind !== 'lines'),
  );
}

/**
 * Asks the open questions, and repeats those with a mistake. Resolves with all answers.
 * @throws ShoalError `cancelled`
 */
export async function interview(
  context: CommandContext,
  given: Texts,
  read: (typed: Texts) => Promise<Reading>,
): Promise<Texts> {
  const typed = { ...given };
  const terminal = openTerminal();
  const complain = (text: string) => context.progress(({ bad }) => `${bad(text)}\n`);
  try {
    for (let previous = ''; ;) {
      const reading = await read(typed);
      const question = nextQuestion(reading);
      if (question === undefined) return typed;
      const { key, kind, hint, choices = [] } = question;
      const list = choices.map(({ value, label }, index) => `  ${index + 1}. ${value}: ${label}\n`).join('');
      if (key !== previous) context.progress(({ dim }) => `\n${hint && `${dim(hint)}\n`}${list}`);
      previous = key;
      const mistake = reading.mistakes.get(key);
      if (mistake !== undefined && (key in typed || !reading.missing.includes(question))) complain(mistake);
      const text = await terminal.ask(question);
      delete typed[key];
      try {
        typed[key] = kind === 'password' ? text : await loadSetting(question, text);
      } catch (thrown) {
        complain(messageOf(thrown));
      }
    }
  } finally {
    terminal.close();
  }
}
