import { plainText, ShoalError } from '@shoal/common';
import type { ProcessResult } from './process.js';
import { destinationOf, type Target } from './target.js';

/** Why ssh ended before a command ran. */
export function loginFailure(target: Target, { code, stdout, stderr }: ProcessResult): ShoalError {
  const where = destinationOf(target);
  if (code !== 255) {
    return new ShoalError(
      'ssh-no-shell',
      `${where} accepts the login, but runs no commands: ${lastLines(`${stdout}\n${stderr}`, 2)}`,
      {
        hint: 'Log in as a user with a shell, and without a forced command or an expired password.',
      },
    );
  }
  if (/^Host key verification failed/m.test(stderr)) return hostKeyFailure(where, stderr);
  const [refusal] = /^\S+: Permission denied \(.*\)|Too many authentication failures/m.exec(stderr) ?? [];
  if (refusal !== undefined) {
    const [badKey] = /^Load key .*/m.exec(stderr) ?? [];
    return new ShoalError(
      'ssh-login-refused',
      `The login was refused: ${plainText(refusal)}${badKey ? `. ${plainText(badKey)}` : ''}`,
      {
        hint: "Check the user name, and that the key is in that user's ~/.ssh/authorized_keys. Load a key that has a passphrase with ssh-add.",
      },
    );
  }
  const [behindJump] = /(?<=open failed: ).*|(?<=^ssh: ).*/m.exec(stderr) ?? [];
  return new ShoalError(
    'ssh-unreachable',
    `${where} can't be reached by SSH: ${lastLines(behindJump ?? stderr)}`,
    {
      hint: 'Check the address and port, that sshd is running, and that no firewall blocks it.',
    },
  );
}

function hostKeyFailure(where: string, stderr: string): ShoalError {
  const [, unknown] = /^No \S+ host key is known for (\S+)/m.exec(stderr) ?? [];
  if (unknown !== undefined) {
    return new ShoalError('ssh-host-key-unknown', `The host key of ${plainText(unknown)} is unknown`, {
      hint: 'If that is a jump host, log in to it once with ssh and compare its fingerprint, so that known_hosts lists it.',
    });
  }
  const [, host] = /ost key for (\S+) has changed/.exec(stderr) ?? [];
  if (host === undefined) {
    return new ShoalError(
      'ssh-host-key-changed',
      `The host key of ${where} was refused: ${lastLines(stderr, 2)}`,
      {
        hint: "Ask the host's administrator for its current key.",
      },
    );
  }
  const [fingerprint = 'another key'] = /SHA256:[\w+/]+/.exec(stderr) ?? [];
  const [, file] = /^Offending \S+ key in (.*):\d+/m.exec(stderr) ?? [];
  return new ShoalError(
    'ssh-host-key-changed',
    `The host key of ${host} has changed to ${fingerprint}. Nothing was sent`,
    {
      hint: `The connection may be intercepted. If the host was reinstalled, remove the old key: ssh-keygen -R '${host}'${file ? ` -f '${file}'` : ''}`,
    },
  );
}

/** Why sudo didn't start a script. */
export function sudoFailure(target: Target, { code, stderr }: ProcessResult): ShoalError {
  if (code === 127) {
    return new ShoalError('ssh-not-root', `sudo isn't installed on ${target.name}`, {
      hint: 'Log in as root, or install sudo and allow the user to use it.',
    });
  }
  if (/(password|authentication) is required/.test(stderr))
    return sudoPasswordFailure(target, 'asks for a password');
  return new ShoalError('ssh-not-root', `sudo failed on ${target.name}: ${lastLines(stderr)}`, {
    hint: /must have a tty/.test(stderr)
      ? 'Log in as root, or add "Defaults:USER !requiretty" to sudoers.'
      : 'Log in as root, or allow the user to run all commands with sudo.',
  });
}

/** `what`: the rest of a sentence that starts with sudo. */
export function sudoPasswordFailure(target: Target, what: string): ShoalError {
  return new ShoalError('ssh-sudo-password', `sudo on ${target.name} ${what}`, {
    hint: "Give the user's password, allow sudo without one (NOPASSWD), or log in as root.",
  });
}

/** The connection ended before the script did. */
export function connectionLost(target: Target): ShoalError {
  return new ShoalError('ssh-connection-lost', `The SSH connection to ${target.name} was lost`, {
    hint: 'The host may be rebooting. Retry when it is back.',
  });
}

/** The end of a program's output, as part of a sentence. */
export function lastLines(output: string, count = 1): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  return plainText(lines.slice(-count).join(' '), 400) || 'no output';
}
