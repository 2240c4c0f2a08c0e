import { formatProblems, plainText, type ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { EventDraft } from './event-draft.js';

/** A request to change something. It is reported before it runs, and again if it fails. */
export interface ChangeRequest {
  readonly operation: string;
  /** The part of the input that the audit log records. */
  readonly input: unknown;
  readonly actor: Pick<Actor, 'name'>;
  /** Why it failed. */
  readonly error?: ShoalError;
}

const changes: ReadonlySet<string> = new Set([
  'spec.apply',
  'spec.restore',
  'service.scale',
  'release.deploy',
  'release.restore',
]);
/** With other codes the request may have been correct. */
const refusals: ReadonlySet<string> = new Set([
  'invalid_input',
  'permission_denied',
  'not_found',
  'conflict',
  'failed_precondition',
  'resource_exhausted',
]);
const longestProblem = 300;

/** The event if a change of the spec was rejected; undefined for other requests and failures. */
export function rejectedChange({ operation, actor, error }: ChangeRequest): EventDraft | undefined {
  if (error === undefined || !changes.has(operation) || !refusals.has(error.code)) return undefined;
  const [first = ''] = formatProblems(error).split('\n');
  const others = error.problems.length - 1;
  const more = others > 0 ? `, and ${others} more ${others === 1 ? 'problem' : 'problems'}` : '';
  const text = `A change by ${actor.name} was rejected: ${plainText(first, longestProblem)}${more}`;
  return { kind: 'change-rejected', severity: 'warning', by: actor.name, text };
}

/** What a request changes, to find out who caused an event: `node gw-3`, `license`. */
export function subjectOf({ operation, input }: ChangeRequest): string | undefined {
  if (operation.startsWith('license.')) return 'license';
  if (!operation.startsWith('node.')) return undefined;
  const { name } = (input ?? {}) as { readonly name?: unknown };
  return typeof name === 'string' ? `node ${name}` : undefined;
}

/** A change of a user. `action` continues the sentence: `disabled the user bo`. */
export function userEvent(by: string, action: string): EventDraft {
  return { kind: 'user', by, text: `${by} ${action}` };
}

export function loginEvent(user: string): EventDraft {
  return { kind: 'login', by: user, text: `${user} logged in` };
}

/** Without the name that was typed, because it could be a password. `address`: of the browser. */
export function failedLoginEvent(address: string): EventDraft {
  return { kind: 'login-failed', severity: 'warning', text: `A login from ${address} failed` };
}
