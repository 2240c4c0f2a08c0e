/** How many lines a `LogBlock` claims to have. */
export function lineCount({ lineCounts }: { readonly lineCounts: readonly number[] }): number {
  return lineCounts.reduce((sum, count) => sum + count, 0);
}
