import type { Stats } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { wholeLines } from '../../host/whole-lines.js';
import type { RenderedFile } from '../model/rendered.js';
import { octal } from './ownership.js';

/** For larger files the difference isn't shown. */
const shownBytes = 512 * 1024;
const shownCharacters = 16_000;
const mostBytes = 64 * 1024 * 1024;

/**
 * Describes how the file on disk differs from the desired one; empty if the content is the same.
 * `isConfidential`: its service has secrets or private keys.
 */
export async function contentDifference(
  step: RenderedFile,
  stat: Stats | undefined,
  isConfidential: boolean,
): Promise<string> {
  const hidden = hiddenBy(step, stat, isConfidential);
  if (stat === undefined) {
    const size = `new file ${step.path}, mode ${octal(step.mode)}`;
    return hidden ? `${size}; content not shown: ${hidden}` : `${size}\n${await diff(step, '')}`;
  }
  if (stat.isSymbolicLink()) return `${step.path} is a symbolic link, expected a file`;
  if (!stat.isFile()) throw new StepError(coded('not-a-file', { path: step.path }));
  const wanted = Buffer.from(step.content);
  if (stat.size > mostBytes) return `${step.path}: content differs (${stat.size} -> ${wanted.length} bytes)`;
  const found = await readFile(step.path);
  if (found.equals(wanted)) return '';
  if (hidden) return `${step.path}: content differs (not shown: ${hidden})`;
  return diff(step, found.toString('utf8'));
}

/**
 * A file that group and others can't read may contain secrets, so its content is never shown. A confidential
 * service may share them with a group, and redaction only knows the values that the node has now.
 */
function hiddenBy(step: RenderedFile, stat: Stats | undefined, isConfidential: boolean): string | undefined {
  const readers = isConfidential ? 0o004 : 0o044;
  const modes = stat?.isFile() ? [step.mode, stat.mode & 0o7777] : [step.mode];
  const hiding = modes.find((mode) => (mode & readers) === 0);
  return hiding === undefined ? undefined : `mode ${octal(hiding)}`;
}

/** A unified diff of limited size. */
export async function diff(step: Pick<RenderedFile, 'path' | 'content'>, before: string): Promise<string> {
  const sizes = `${step.path}: content differs (${before.length} -> ${step.content.length} characters)`;
  if (before.length + step.content.length > shownBytes || before.includes('\0')) return sizes;
  const { createTwoFilesPatch, FILE_HEADERS_ONLY } = await import('diff');
  const patch = createTwoFilesPatch(step.path, step.path, before, step.content, undefined, undefined, {
    context: 3,
    headerOptions: FILE_HEADERS_ONLY,
    // A diff of two entirely different texts isn't worth a second of processor time.
    maxEditLength: 4000,
  });
  if (patch === undefined) return sizes;
  if (patch.length <= shownCharacters) return patch;
  return `${wholeLines(patch.split('\n'), shownCharacters, 'beginning').text}\n[diff truncated]`;
}
