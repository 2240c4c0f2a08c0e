import { isUtf8 } from 'node:buffer';
import type { CarriedFile } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { octal } from '../files/ownership.js';
import type { AdoptedFile } from '../model/rendered.js';
import { absolutePath, parseMode } from '../template/values.js';
import { extractSecrets, insertSecrets } from './inline-secrets.js';

/** Latin-1 has a character for every byte, so it also preserves other encodings. */
export function decodeFile(bytes: Buffer): { content: string; encoding: 'utf8' | 'latin1' } {
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  return { content: bytes.toString(encoding), encoding };
}

/** The form of a file in the spec. Its secrets are added to `secrets`. */
export function toCarried(file: AdoptedFile, secrets: Record<string, string>): CarriedFile {
  if ('link' in file) return { link: file.link };
  const isCrlf = file.content.includes('\r\n') && !/(?<!\r)\n/.test(file.content);
  const content = extractSecrets(isCrlf ? file.content.replaceAll('\r\n', '\n') : file.content, secrets);
  const details = {
    ...(file.mode === 0o644 ? {} : { mode: octal(file.mode) }),
    ...(file.encoding === 'latin1' ? { encoding: file.encoding } : {}),
    ...(isCrlf ? { lineEnds: 'crlf' as const } : {}),
  };
  return Object.keys(details).length === 0 ? content : { ...details, content };
}

/** Reverses `toCarried`, byte for byte. Throws if the file can't be written as described. */
export function fromCarried(
  path: string,
  carried: CarriedFile,
  secrets: Readonly<Record<string, string>>,
): AdoptedFile {
  absolutePath(path);
  const file = typeof carried === 'string' ? { content: carried } : carried;
  if ('link' in file === 'content' in file) throw new StepError(`${path} needs either content or link`);
  if ('link' in file) return { path, link: file.link };
  const text = insertSecrets(file.content, secrets, path);
  const content = file.lineEnds === 'crlf' ? text.replaceAll('\n', '\r\n') : text;
  if (file.encoding === 'latin1' && /[\u0100-\uffff]/.test(content)) {
    throw new StepError(`${path} has characters that Latin-1 lacks. Remove its encoding to write UTF-8`);
  }
  return { path, content, encoding: file.encoding ?? 'utf8', mode: parseMode(file.mode ?? '0644') };
}
