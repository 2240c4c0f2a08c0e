import { copyExitCodes, type ReceivedResponse, type RestoreResultView } from '@shoal/common';

/** A result without a restored backup. */
export function notRestored(outcome: RestoreResultView['outcome'], text: string): RestoreResultView {
  return { outcome, text, backupAt: null, seconds: null };
}

/** What the exit code and the last line of the actions `drill` and `copy` mean. */
export function restoreResultOf({
  exitCode,
  output,
  error,
  isBusy,
}: Pick<ReceivedResponse<'action'>, 'exitCode' | 'output' | 'error' | 'isBusy'>): RestoreResultView {
  const text = output.trimEnd().split('\n').at(-1) || error;
  if (isBusy) return notRestored('not-tried', 'Another drill is running');
  // It didn't start, or was killed. That says nothing about the backup.
  if (exitCode === undefined) return notRestored('not-tried', error);
  if (exitCode === copyExitCodes.noRoom) return notRestored('no-room', text);
  if (exitCode === copyExitCodes.notTried) return notRestored('not-tried', text);
  if (exitCode !== 0) return notRestored('failed', text);
  const [, at = '', seconds] = / of (\S+) in ([\d.]+) s/.exec(text) ?? [];
  return {
    outcome: 'restored',
    text,
    backupAt: Date.parse(at) || null,
    seconds: seconds ? Number(seconds) : null,
  };
}
