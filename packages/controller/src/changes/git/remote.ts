import { plainText, ShoalError } from '@shoal/common';

/** The server of a repository. */
export interface Remote {
  readonly protocol: 'ssh' | 'https';
  /** An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
}

// No part can begin with "-", so none can become an option of git or ssh.
const user = String.raw`\w[\w.-]*@`;
const host = String.raw`(?<host>[a-z\d][\w.-]*|\[[\da-f:]+\])`;
const port = String.raw`(?::(?<port>[1-9]\d{0,4}))?`;
const path = String.raw`[\w~.][\w~.%+@=/-]*`;
const forms = [
  `https://${host}${port}/${path}`,
  `ssh://(?:${user})?${host}${port}/${path}`,
  `${user}${host}:/?${path}`,
].map((form) => new RegExp(`^${form}$`));

/** An address for logs and messages: without a password or token in it. */
export function withoutLogin(url: string): string {
  return url.replace(/^(?!ssh:\/\/[\w.-]+@)(.*?\/\/).*@/s, '$1').replace(/\?.*/s, '');
}

/** @throws ShoalError `git-source-invalid` */
export function parseRemote(url: string): Remote {
  const lower = url.replace(/(?<=[/@:].*)[A-Z]/g, (letter) => letter.toLowerCase());
  const found = forms.map((form) => form.exec(lower)?.groups).find(Boolean);
  if (found === undefined || Number(found['port']) > 65_535) {
    throw new ShoalError(
      'git-source-invalid',
      `Expected an address such as git@example.com:team/cluster.git or https://example.com/team/cluster.git, found "${plainText(withoutLogin(url))}"${withoutLogin(url) === url ? '' : ' with a login'}`,
      { hint: 'Only SSH and HTTPS are allowed. Give the login for HTTPS with --user and --token-file.' },
    );
  }
  const protocol = url.startsWith('https:') ? 'https' : 'ssh';
  return {
    protocol,
    host: (found['host'] ?? '').replace(/[[\]]/g, ''),
    port: Number(found['port'] ?? (protocol === 'ssh' ? 22 : 443)),
  };
}

/** Equal for all repositories of one server. */
export function serverOf(url: string): string {
  return Object.values(parseRemote(url)).join(' ');
}

/** Returns the name without `refs/heads/`. @throws ShoalError `git-source-invalid` */
export function checkBranch(given: string): string {
  const branch = given.replace(/^refs\/heads\//, '');
  if (!/^$|^[-/.]|[\s\p{C}~^:?*[\\]|\.\.|@\{|\/[/.]|\.lock(\/|$)|[/.]$/u.test(branch)) return branch;
  throw new ShoalError('git-source-invalid', `Expected the name of a branch, found "${plainText(given)}"`);
}

/** Returns it without `./` and outer slashes; empty for the root. @throws ShoalError `git-source-invalid` */
export function checkFolder(given: string): string {
  const names = given.split(/[/\\]/).filter((name) => name !== '' && name !== '.');
  if (!names.includes('..') && !/\p{C}/u.test(given)) return names.join('/');
  throw new ShoalError(
    'git-source-invalid',
    `Expected a folder inside the repository, such as deploy, found "${plainText(given)}"`,
  );
}
