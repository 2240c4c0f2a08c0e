import type { Notice } from '../base/errors/notice.js';

/** The causes, and the notices that they don't explain. */
export function causesFirst({
  causes = [],
  notices,
}: {
  readonly causes?: readonly Notice[];
  readonly notices: readonly Notice[];
}): Notice[] {
  return [...causes, ...notices.filter(({ isExplained }) => !isExplained)];
}
