import type { NoticeSubject } from '@shoal/common';
import { certificatePath, nodePath, servicePath } from './router.js';

/** The page about the subject of a notice. undefined: there is none. */
export function subjectPath({ kind, name }: NoticeSubject): string | undefined {
  if (kind === 'node') return nodePath(name);
  // A certificate that Shoal doesn't store is named by its file.
  if (kind === 'certificate') return name.includes('/') ? undefined : certificatePath(name);
  return kind === 'service' ? servicePath(name) : undefined;
}
