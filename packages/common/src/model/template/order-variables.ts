import { ShoalError } from '../../base/errors/shoal-error.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { loadLiquid, parseTemplate } from './liquid.js';

/**
 * Finds variables that refer to each other in a cycle, with the first one repeated at the end: `[a, b, a]`.
 * Undefined if there is none.
 */
export async function variableCycle(
  variables: Readonly<Record<string, string>>,
): Promise<string[] | undefined> {
  const { cycle } = await arrange(variables);
  return cycle;
}

/**
 * Sorts a blueprint's variables so that each comes after those that it uses. Their order in the blueprint
 * doesn't matter, and canonical JSON doesn't preserve it. Throws `invalid_input` if there is a cycle.
 */
export async function orderVariables(variables: Readonly<Record<string, string>>): Promise<string[]> {
  const { ordered, cycle } = await arrange(variables);
  if (cycle === undefined) return [...ordered];
  throw new ShoalError('variable-cycle', `variables refer to each other in a cycle: ${cycle.join(' -> ')}`);
}

/** All services with the same blueprint share it. */
const arrange = memoizeByIdentity(arrangeVariables);

async function arrangeVariables(
  variables: Readonly<Record<string, string>>,
): Promise<{ readonly ordered: string[]; readonly cycle?: string[] }> {
  const uses = new Map<string, readonly string[]>();
  for (const [name, text] of Object.entries(variables)) uses.set(name, await usedNames(text));
  const ordered = new Set<string>();
  const visit = (name: string, trail: readonly string[]): string[] | undefined => {
    if (ordered.has(name) || !uses.has(name)) return undefined;
    if (trail.includes(name)) return [...trail.slice(trail.indexOf(name)), name];
    for (const used of uses.get(name) ?? []) {
      const cycle = visit(used, [...trail, name]);
      if (cycle !== undefined) return cycle;
    }
    ordered.add(name);
    return undefined;
  };
  for (const name of [...uses.keys()].sort()) {
    const cycle = visit(name, []);
    if (cycle !== undefined) return { ordered: [], cycle };
  }
  return { ordered: [...ordered] };
}

/**
 * Root names of the variables that a template uses. Empty for an invalid template, which rendering reports.
 */
async function usedNames(text: string): Promise<string[]> {
  if (!/\{[{%]/.test(text)) return [];
  const liquid = await loadLiquid();
  try {
    const { globals } = await liquid.engine.analyze(parseTemplate(liquid, text, ''), { partials: false });
    return Object.keys(globals).sort();
  } catch {
    return [];
  }
}
