import type { Address } from '@shoal/common';

/** A pool in the file that `members.lua` reads. That program, in the blueprint `haproxy`, explains the words. */
export interface ListedPool {
  /** Of its backend, without the variant. Its servers must be named `s1`, `s2` and so on. */
  readonly name: string;
  readonly words?: readonly string[];
  readonly members: readonly (Address & { readonly words: readonly (string | number)[] })[];
}

/** The text of that file. */
export function membersFile(pools: readonly ListedPool[]): string {
  const lines = pools.flatMap(({ name, words = [], members }) => [
    [`[${name}/s]`, ...words],
    ...members.map(({ host, port, words }) => [host, port, ...words]),
  ]);
  return lines.map((words) => `${words.join(' ')}\n`).join('');
}

/** The lines of HAProxy's section `global` that load the program for this file. */
export const loadMembers = (file: string): string[] => [
  `setenv SHOAL_MEMBERS ${file}`,
  'lua-load members.lua',
];

/** Where the program expects a server that has no member yet. */
export const unusedServer = '127.0.0.1:1';
