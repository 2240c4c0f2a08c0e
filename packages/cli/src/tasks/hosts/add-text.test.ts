import type { AddHostResult } from '@shoal/common';
import t from 'tap';
import { palette } from '../../terminal/output/text.js';
import { additionError, progressLine, summary } from './add-text.js';

const paint = palette({});
const added: AddHostResult = {
  host: 'web-1',
  outcome: 'added',
  step: 'serve',
  message: 'serves web',
  elapsedMs: 8120,
};
const failed: AddHostResult = {
  ...added,
  host: 'web-2',
  outcome: 'failed',
  step: 'copy',
  message: 'The disk is full',
  hint: 'Free space.',
};

t.test("a host's output can't control the terminal", async (t) => {
  const line = progressLine({ type: 'output', host: 'a', step: 'install', line: '\x1b[2Jx' }, 3, paint);
  t.equal(line, 'a    install    | \\x1b[2Jx\n');
});

t.test('the summary repeats each failure with its remedy', async (t) => {
  t.equal(
    summary([added, failed], paint),
    `
HOST   RESULT  AFTER  DETAIL
web-1  added    8.1s  serves web
web-2  failed   8.1s  at step copy

web-2: The disk is full
  Free space.
`,
  );
});

t.test('the command fails unless all hosts serve', async (t) => {
  t.equal(additionError([added, { ...added, outcome: 'unchanged' }]), undefined);
  t.match(additionError([added, failed]), {
    code: 'step_failed',
    message: 'Adding 1 of 2 hosts (web-2) failed',
  });
  t.match(additionError([{ ...failed, outcome: 'interrupted' }]), {
    code: 'unavailable',
    message: 'Interrupted while adding web-2',
  });
});
