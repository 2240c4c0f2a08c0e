import { createInterface } from 'node:readline';
import { ShoalError } from '@shoal/common';

/**
 * Asks for confirmation on the terminal before something that can't be undone.
 *
 * @throws ShoalError `invalid_input` without a terminal, `failed_precondition` if the answer isn't yes
 */
export async function confirm(question: string): Promise<void> {
  if (!process.stdin.isTTY) {
    throw new ShoalError(
      'confirmation-impossible',
      'Confirmation is needed, but there is no terminal to ask on',
      {
        hint: 'To confirm in advance, add --yes.',
      },
    );
  }
  if (await ask(question)) return;
  throw new ShoalError('cancelled', 'Cancelled. Nothing was changed');
}

/** Asks a question on the terminal, to which the default answer is no. */
export async function ask(question: string): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await new Promise<string>((resolve) => {
      // Ctrl-C and Ctrl-D close the terminal without an answer.
      terminal.once('close', () => resolve(''));
      terminal.question(`${question} [y/N] `, resolve);
    });
    return /^y(es)?$/i.test(answer.trim());
  } finally {
    terminal.close();
  }
}
