import type { Connect, HostKey, Target } from '@shoal/hosts/ssh';
import type { CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { readPassword, readSecret } from '../../terminal/output/read-secret.js';
import { formatTable } from '../../terminal/output/table.js';
import { type HostOptions, readStart } from './options.js';

/**
 * Logs in to the hosts and asks all questions, then runs `use`, and closes the connections. A host that failed
 * doesn't stop the others: `connect` throws its error.
 * @throws ShoalError `cancelled` if the operator declines, and errors in the flags
 */
export async function withConnections<T>(
  context: CommandContext,
  targets: readonly Target[],
  options: HostOptions,
  use: (connect: Connect) => Promise<T>,
): Promise<T> {
  const { Logins, parseFingerprint } = await import('@shoal/hosts/ssh');
  const { sshConfig: configFile, identity: identityFile, sudoPasswordFile } = options;
  // ssh would skip a missing file.
  for (const file of [configFile, identityFile]) if (file !== undefined) await readStart(file, 0);
  const logins = new Logins({
    configFile,
    identityFile,
    fingerprints: (options.fingerprint ?? []).flatMap((flag) => flag.split(',')).map(parseFingerprint),
    sudoPassword: sudoPasswordFile && (await readSecret('sudo', sudoPasswordFile)).replace(/[\r\n]+$/, ''),
    terminal: process.stdin.isTTY
      ? {
          confirmKeys: (keys) => confirmKeys(context, keys),
          askPassword: ({ name, user = 'your user' }, again) => {
            if (again) context.note(`sudo on ${name} refused the password.`);
            return readPassword(`${user} for sudo on ${name}`);
          },
        }
      : undefined,
    signal: context.interrupted,
  });
  try {
    context.progress(
      () => `Connecting to ${targets.length === 1 ? targets[0]?.name : `${targets.length} hosts`} ...\n`,
    );
    await logins.open(targets);
    return await use(logins.connect);
  } finally {
    await logins.close();
  }
}

async function confirmKeys(
  context: CommandContext,
  keys: readonly (readonly [Target, HostKey])[],
): Promise<void> {
  const { destinationOf, fingerprintCommand } = await import('@shoal/hosts/ssh');
  context.note(
    formatTable(keys, [
      { heading: 'HOST', cell: ([target]) => target.name },
      { heading: 'SSH', cell: ([target]) => destinationOf(target) },
      { heading: 'UNKNOWN HOST KEY', cell: ([, key]) => key.fingerprint },
    ]),
  );
  for (const command of new Set(keys.map(([, key]) => fingerprintCommand(key))))
    context.note(`To compare, run this on the host: ${command}`);
  await confirm(keys.length === 1 ? 'Trust this key?' : `Trust these ${keys.length} keys?`);
}
