/** A plan's warnings, without the one that depends on today's date. */
export function withoutAge(warnings: readonly string[]): string[] {
  return warnings.filter((text) => !/Keycloak \S+ is about \d+ months old/.test(text));
}
