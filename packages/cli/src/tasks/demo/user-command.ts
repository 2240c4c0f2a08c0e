import { relative, resolve } from 'node:path';
import { isCheckout } from '@shoal/common';
import { demoDirectory } from '../../client/credentials.js';
import type { DemoLayout } from './configuration.js';

/** The command as the user can type it here: in a checkout, through npx. */
export function userCommand(): string {
  return isCheckout ? 'npx shoal' : 'shoal';
}

/** `shoal demo WORDS` for this demo, with `--dir` if it needs that. */
export function demoCommand({ directory }: DemoLayout, words: string): string {
  const command = `${userCommand()} demo ${words}`;
  if (directory === resolve(demoDirectory)) return command;
  const path = relative('.', directory) || '.';
  return `${command} --dir ${path.replaceAll(/[^\p{L}\d_./-]/gu, '\\$&')}`;
}
