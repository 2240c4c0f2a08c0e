/** Whether a value is a text of several lines, such as a file. Its changes are easier to read as a diff. */
export function isLongText(value: unknown): boolean {
  return typeof value === 'string' && value.split('\n', 5).length > 4;
}
