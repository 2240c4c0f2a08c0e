import { createNotice, formatBytes, isChecksum, type Notice, ShoalError } from '@shoal/common';
import { freeSpaceHint, type StoredFile } from './upload-files.js';

/** Fractions of `uploads.maxBytes`. Above `reserveFrom`, only those who use at most `fairShare` can upload. */
const warnFrom = 0.8;
const reserveFrom = 0.9;
const fairShare = 0.5;

/** The files that count as the uploader's, and a name for them. */
export interface Share {
  readonly owner: string;
  readonly has: (file: string) => boolean;
}

/** Why `bytes` more don't fit beside these files; undefined if they do. Without `share`, the reserve can be used. */
export function quotaError(
  files: readonly StoredFile[],
  bytes: number,
  maxBytes: number,
  share: Share | undefined,
): ShoalError | undefined {
  const total = bytesOf(files) + bytes;
  const text = `${usageText(files, maxBytes)}, and this one has ${formatBytes(bytes)}`;
  const refuse = (message: string) => new ShoalError('upload-no-space', message, { hint: freeSpaceHint });
  if (total > maxBytes) return refuse(text);
  if (share === undefined || total <= maxBytes * reserveFrom) return undefined;
  const own = bytesOf(files.filter(({ file }) => share.has(file))) + bytes;
  if (own <= maxBytes * fairShare) return undefined;
  return refuse(
    `${text}. The last tenth is reserved for others, because ${share.owner} would use ${formatBytes(own)}`,
  );
}

/** Warns before uploads are refused. It names no service, so callers with a scope can see it. */
export function quotaNotices(files: readonly StoredFile[], maxBytes: number): Notice[] {
  if (bytesOf(files) < maxBytes * warnFrom) return [];
  return [
    createNotice({
      code: 'uploads-nearly-full',
      subject: { kind: 'controller', name: '' },
      text: `${usageText(files, maxBytes)}, so deploys may soon be refused`,
      actions: [{ code: 'see', text: 'Find old releases to remove', command: 'shoal upload ls', link: '' }],
    }),
  ];
}

/** The size of the uploads that are in progress or were cut off. */
export function unfinishedBytes(files: readonly StoredFile[]): number {
  return bytesOf(files.filter(({ file }) => !isChecksum(file)));
}

function usageText(files: readonly StoredFile[], maxBytes: number): string {
  const unfinished = unfinishedBytes(files);
  const including = unfinished === 0 ? '' : `, including ${formatBytes(unfinished)} in unfinished uploads`;
  return `Uploads use ${formatBytes(bytesOf(files))} of ${formatBytes(maxBytes)} (uploads.maxBytes in controller.yaml)${including}`;
}

function bytesOf(files: readonly StoredFile[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}
