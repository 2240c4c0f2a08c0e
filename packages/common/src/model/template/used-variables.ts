import { loadLiquid } from './liquid.js';

/**
 * A variable that a template uses: `params.port` is `['params', 'port']`. The path ends at the first dynamic
 * part.
 */
export interface UsedVariable {
  readonly path: readonly string[];
  /** The position in the template, starting at 1. */
  readonly line: number;
  readonly column: number;
}

/**
 * All variables that a template uses, in all branches. Empty for an invalid template, which `checkTemplate`
 * reports.
 */
export async function usedVariables(text: string): Promise<UsedVariable[]> {
  if (!/\{[{%]/.test(text)) return [];
  const { engine } = await loadLiquid();
  try {
    const { globals } = await engine.analyze(engine.parse(text), { partials: false });
    return Object.values(globals).flatMap((uses) =>
      uses.map(({ segments, location }) => ({
        path: namesOf(segments),
        line: location.row,
        column: location.col,
      })),
    );
  } catch {
    return [];
  }
}

/** The same for a condition (`when`). Positions are those of the generated template. */
export async function usedInCondition(expression: string): Promise<UsedVariable[]> {
  return usedVariables(`{% if ${expression} %}{% endif %}`);
}

/** The names before the first dynamic part (`params[name]`, `list[0]`). */
function namesOf(segments: readonly unknown[]): string[] {
  const end = segments.findIndex((segment) => typeof segment !== 'string');
  return segments.slice(0, end < 0 ? undefined : end).map(String);
}
