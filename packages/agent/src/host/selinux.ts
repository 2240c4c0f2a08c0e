import { existsSync } from 'node:fs';
import { coded } from '@shoal/common';
import { failureOf, type RunCommand } from './command.js';
import { StepError } from './step-error.js';

const timeoutMs = 5 * 60_000;

/** Whether SELinux is enforcing or permissive. Containers may see the kernel's state, but have no policy. */
export function hasSelinux(): boolean {
  return existsSync('/sys/fs/selinux/enforce') && existsSync('/etc/selinux/config');
}

/**
 * Gives files the SELinux labels that the policy has for their paths. A file that was renamed into place has
 * the label of its directory instead. Does nothing without SELinux. Throws StepError.
 */
export async function restoreLabels(
  paths: readonly string[],
  run: RunCommand,
  { recursive = false }: { readonly recursive?: boolean } = {},
): Promise<void> {
  if (!hasSelinux() || process.getuid?.() !== 0) return;
  const result = await run(['restorecon', recursive ? '-iR' : '-i', ...paths], { timeoutMs });
  const failure = failureOf('restorecon', result, timeoutMs);
  if (failure === undefined || result.missing) return;
  throw new StepError(
    coded('selinux-label-failed', { path: paths.at(-1) ?? '', detail: failure }),
    result.lines,
  );
}
