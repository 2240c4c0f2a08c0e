import type { CommandContext } from './context.js';

/**
 * Runs `work`, and shows its progress in one line that a terminal overwrites. Elsewhere, it prints a line every 5 s.
 * The last state stays.
 */
export async function withProgressLine<T>(
  context: Pick<CommandContext, 'progress' | 'json'>,
  text: (done: number, total: number) => string,
  work: (report: (done: number, total: number) => void) => Promise<T>,
): Promise<T> {
  const isLive = process.stderr.isTTY && !context.json;
  let line = '';
  let shownAt = performance.now();
  const show = (end: string): void => {
    if (isLive) process.stderr.write('\r\x1b[K');
    context.progress(() => line + end);
    shownAt = performance.now();
  };
  try {
    return await work((done, total) => {
      line = text(done, total);
      if (performance.now() - shownAt >= (isLive ? 100 : 5000)) show(isLive ? '' : '\n');
    });
  } finally {
    if (line !== '') show('\n');
  }
}
