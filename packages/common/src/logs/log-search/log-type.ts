/** The type that a source is filtered by. Blueprints call a program's output `output` or `stdout`, which is one type. */
export function logTypeOf(source: string): string {
  return source === 'stdout' ? 'output' : source;
}
