import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { lengthOfTime, messageOf, ShoalError } from '@shoal/common';
import { postJson } from '../../base/outgoing/post-json.js';
import { foreignText } from './ca-error.js';
import type { DnsProvider } from './settings.js';

/** A TXT record. The name ends with a dot. */
export interface TxtRecord {
  readonly fqdn: string;
  readonly value: string;
}

/** Adds or removes a record. @throws ShoalError `acme-dns-hook-failed` */
export async function callHook(
  { name, hook, timeoutMs, proxy }: DnsProvider,
  action: 'present' | 'cleanup',
  record: TxtRecord,
  stopping: AbortSignal,
): Promise<void> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const signal = AbortSignal.any([stopping, timeout]);
  try {
    signal.throwIfAborted();
    if ('command' in hook) await runCommand(hook.command, [action, record.fqdn, record.value], signal);
    else {
      const { url, user = '', passwordFile } = hook;
      const login = passwordFile === undefined ? undefined : { user, passwordFile };
      await postJson(`${url.replace(/\/$/, '')}/${action}`, record, { login, proxy, timeoutMs, signal });
    }
  } catch (error) {
    const why = timeout.aborted ? `it didn't finish within ${lengthOfTime(timeoutMs)}` : messageOf(error);
    throw new ShoalError(
      'acme-dns-hook-failed',
      `DNS provider "${name}" couldn't ${action === 'present' ? 'add' : 'remove'} the record ${record.fqdn}: ${why}`,
      {
        hint: 'Check the hook in acme.dnsProviders in controller.yaml. The controller runs it as its own user.',
      },
    );
  }
}

async function runCommand(command: string, args: readonly string[], signal: AbortSignal): Promise<void> {
  // In its own process group, so that a timeout also ends what a script has started.
  const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'pipe'], detached: true });
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    errors = (errors + chunk).slice(-2000);
  });
  try {
    const [code, killedBy] = await once(child, 'close', { signal });
    if (code === 0) return;
    const last = foreignText(errors.trim().split('\n').at(-1) ?? '');
    throw new Error(`${command} ended with ${killedBy ?? `exit code ${code}`}${last && `: ${last}`}`);
  } finally {
    if (signal.aborted && child.pid !== undefined) killGroup(child.pid);
  }
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // It has just ended.
  }
}
