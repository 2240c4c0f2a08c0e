import { sha256 } from '@shoal/common';
import type { RenderedService, RenderedStep } from '../model/rendered.js';

/** Name of the check for conflicts in events, failures and dry runs. */
export const conflictsStep = 'conflicts';

/** Two services of a node need one unit, or one path with different content. */
export interface Conflict {
  /** Equal for the same two services and the same unit or path. */
  readonly key: string;
  /** In the order of the manifest. */
  readonly services: readonly [first: string, second: string];
  readonly message: string;
  /** The node already runs with it, so it isn't refused. */
  readonly isKnown: boolean;
}

interface Claim {
  /** A path, or the name of a unit. */
  readonly what: string;
  /** Identifies the content of a path. Null: it can't be shared. */
  readonly content: string | null;
}

/** The conflicts between these services. All of them are marked as new. */
export function conflictsOf(
  services: readonly RenderedService[],
  supervisor: 'systemd' | 'process',
): Conflict[] {
  const owners = new Map<string, (Claim & { readonly name: string })[]>();
  const conflicts = new Map<string, Conflict>();
  for (const service of services) {
    const { name } = service;
    const units = supervisor === 'systemd' ? unitClaims(service) : [];
    for (const { what, content } of [...units, ...service.steps.flatMap(pathClaims)]) {
      const earlier = owners.get(what) ?? [];
      owners.set(what, [...earlier, { what, content, name }]);
      for (const rival of earlier) {
        if (rival.name === name || (content !== null && content === rival.content)) continue;
        const advice = adviceFor(what, content, [rival.name, name]);
        const message = `${what} is needed by two services, "${rival.name}" and "${name}"${advice}`;
        const key = [what, ...[rival.name, name].sort()].join('\n');
        conflicts.set(key, { key, services: [rival.name, name], message, isKnown: false });
      }
    }
  }
  return [...conflicts.values()];
}

function adviceFor(what: string, content: Claim['content'], names: readonly string[]): string {
  // Such as the monitor of `db`, and the main unit of `db-monitor`.
  if (names.every((name) => what.includes(`-${name}`)) && what.endsWith('.service'))
    return '. Rename the new one, or remove this node from one of them.';
  return content === null
    ? '. Remove this node from one of them.'
    : ', with different content. Give one of them another path, or remove this node from one of them.';
}

/** What to report for a service: its first new conflict as a problem, otherwise a warning for each known one. */
export function conflictReport(
  service: string,
  conflicts: readonly Conflict[],
): { readonly problem?: string; readonly warnings: readonly string[] } {
  const own = conflicts.filter(({ services }) => services[1] === service);
  const problem = own.find(({ isKnown }) => !isKnown)?.message;
  if (problem !== undefined) return { problem, warnings: [] };
  return { warnings: own.map(({ message }) => `Warning: ${message}`) };
}

/** Only the unit of the process counts. Like a package, any other unit can be enabled by several services. */
function unitClaims({ process: { unit }, steps }: RenderedService): Claim[] {
  if (unit === undefined || !steps.some(({ type }) => type === 'service')) return [];
  return [
    {
      what: /\.(service|socket|target|timer|path|mount)$/.test(unit) ? unit : `${unit}.service`,
      content: null,
    },
  ];
}

function pathClaims(step: RenderedStep): Claim[] {
  switch (step.type) {
    case 'file':
    case 'dropin':
      return [{ what: step.path, content: sha256(step.content) }];
    case 'download':
      return [{ what: step.path, content: step.sha256 }];
    case 'link':
      return [{ what: step.path, content: `link ${step.target}` }];
    case 'archive':
      return [{ what: step.path, content: `archive ${step.sha256 ?? step.source} ${step.strip}` }];
    case 'adopted':
      return step.files.map((file) => ({
        what: file.path,
        content: 'link' in file ? `link ${file.link}` : sha256(file.content),
      }));
    default:
      return [];
  }
}
