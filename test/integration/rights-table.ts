import { readFileSync } from 'node:fs';
import type { Rights } from '@shoal/common';
import type { Cell } from '@shoal/controller/testing/two-sites';

const roles = ['viewer', 'operator', 'admin'];

/** An operation as docs/reference/api.md describes it. */
export interface DocumentedRow {
  readonly name: string;
  readonly role: string;
  readonly method: string;
  readonly path: string;
  /** The column "with a scope". */
  readonly rule: string;
  /** What follows the path: `(GET, not by token)`. */
  readonly remark: string;
}

/** Reads the tables of operations in docs/reference/api.md. */
export function documentedRows(): DocumentedRow[] {
  const text = readFileSync(new URL('../../../docs/reference/api.md', import.meta.url), 'utf8');
  const tables = text.matchAll(/^\| (viewer|operator|admin) \| (GET|POST) \|.*\n.*\n((?:\|.*\n)+)/gm);
  return [...tables].flatMap(([, role = '', usual = '', lines = '']) =>
    [...lines.matchAll(/^\| `(.+?)` \| `(.+?)`([^|]*)\|(?: (\w+) \|)?$/gm)].map(
      ([, name = '', path = '', remark = '', rule = 'refused']) => ({
        name,
        role,
        method: /GET|POST/.exec(remark)?.[0] ?? usual,
        path,
        rule,
        remark,
      }),
    ),
  );
}

/** Whether the rights include a service on a node. It shares no code with the controller. */
export function includes({ scope }: Rights, { site, service }: Cell): boolean {
  return (scope?.sites?.includes(site) ?? true) && (scope?.services?.includes(service) ?? true);
}

/** Whether the documentation allows a request. `target`: what it names or affects, if anything. */
export function isAllowed(
  { role, rule, remark }: DocumentedRow,
  rights: Rights,
  by: 'cookie' | 'certificate' | 'token',
  target: Cell | undefined,
): boolean {
  if (roles.indexOf(rights.role) < roles.indexOf(role)) return false;
  if (by === 'token' && (rule === 'personal' || remark.includes('not by token'))) return false;
  if (by !== 'cookie' && remark.includes('only by cookie')) return false;
  if (rights.scope === undefined || rule === 'open' || rule === 'personal') return true;
  if (rule === 'refused' || (rule === 'sites' && rights.scope.services !== undefined)) return false;
  return target === undefined || includes(rights, target);
}
