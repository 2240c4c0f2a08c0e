import { plainText, ShoalError } from '@shoal/common';
import { parseRemote } from './remote.js';
import { missingProgram } from './run-program.js';
import type { Settings } from './source.js';

/** The error for a repository that is larger than `bytes`. */
export function tooLarge(bytes: number): ShoalError {
  return new ShoalError(
    'git-repository-too-large',
    `The branch and its history have more than ${bytes / 2 ** 20} MiB`,
    { hint: 'Remove large files from its history, or keep the spec in a repository of its own.' },
  );
}

/** What the output of a failed `git fetch` means. */
export function fetchFailure(stderr: string, { url, branch }: Pick<Settings, 'url' | 'branch'>): ShoalError {
  const { protocol, host } = parseRemote(url);
  const noise = /^\s*$|^warning:|Could not read from remote|^Please make sure|^and the repository exists/i;
  const lines = stderr.split('\n').filter((line) => !noise.test(line));
  const said = plainText(
    lines
      .slice(-2)
      .join(' ')
      .replace(/fatal: (unable to access '.*?': )?/g, ''),
    300,
  );
  if (/\bssh: (command )?not found/.test(stderr)) return missingProgram('ssh');
  if (/Host key verification failed/.test(stderr)) {
    const [fingerprint = 'another key'] = /SHA256:[\w+/]+/.exec(stderr) ?? [];
    return new ShoalError('git-host-key-changed', `The host key of ${host} has changed to ${fingerprint}`, {
      hint: 'The connection may be intercepted. If its operator confirms the new key: shoal git follow --host-key FINGERPRINT',
    });
  }
  if (
    /Permission denied \(|could not read Username|Authentication failed|returned error: 40[13]/.test(stderr)
  ) {
    const [what, hint] =
      protocol === 'ssh'
        ? [
            'the deploy key',
            'Give the key from "shoal git status" read access to the repository, then: shoal git sync',
          ]
        : ['the login', 'Give a token that can read the repository: shoal git follow --token-file FILE'];
    return new ShoalError('git-login-refused', `${host} refuses ${what}`, { hint });
  }
  if (/couldn't find remote ref/.test(stderr)) {
    return new ShoalError('git-branch-unknown', `The repository has no branch ${branch}`, {
      hint: 'Push it, or choose another: shoal git follow --branch NAME',
    });
  }
  if (/mismatched algorithms|unknown object format/.test(stderr)) {
    return new ShoalError(
      'git-unreadable',
      'The repository has SHA-256 object names; Shoal only reads SHA-1',
      {
        hint: 'Keep the spec in a repository that was created with: git init --object-format=sha1',
      },
    );
  }
  const hints: readonly (readonly [RegExp, string])[] = [
    [/certificate/i, 'If it has a private CA: shoal git follow --ca-file FILE'],
    [/returned error: 30\d/, "Redirects aren't followed. Give the final address, which often ends in .git."],
    [/not found|not appear to be/i, "Check the repository's address, and that the source may read it."],
  ];
  const [, hint = "Check the server, and that the controller's host can reach it."] =
    hints.find(([pattern]) => pattern.test(said)) ?? [];
  return new ShoalError('git-unreachable', `Fetching from ${host} failed: ${said}`, { hint });
}
