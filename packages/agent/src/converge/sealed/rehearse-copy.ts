import type { GateRules } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import { type Compared, isRefused, judgeRehearsal, type Rehearsed } from '../rehearsal/compare.js';
import { PageLoader } from '../rehearsal/page-loader.js';
import type { SealedProgram } from './sealed-copy.js';

/** A copy is cold, and may have to wait for a processor. */
const answerMs = 30_000;
const retryForMs = 3000;
const againMs = 500;

export interface CopyRehearsal {
  readonly requests: readonly Rehearsed[];
  readonly excluded: readonly string[] | undefined;
  readonly rules: GateRules;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Sends the requests to a program in a copy, and repeats those that it answers worse. Its speed doesn't count. */
export async function visitCopy(
  { socket }: SealedProgram,
  { requests, excluded, rules, clock, signal }: CopyRehearsal,
): Promise<Compared[]> {
  const compared: Compared[] = [];
  let end: number | undefined;
  for (const request of requests) {
    for (;;) {
      signal.throwIfAborted();
      const question = { ...request.question, socket, timeoutMs: answerMs };
      const after = { ...(await new PageLoader(excluded).visit(question, request.before)), ms: 0 };
      const one = { ...request, after };
      if (isRefused(one, rules)) end ??= clock.elapsed() + retryForMs;
      if (!isRefused(one, rules) || clock.elapsed() >= (end ?? 0)) {
        compared.push(one);
        break;
      }
      await clock.sleep(againMs, signal);
    }
    // One that hangs would take half a minute for each request.
    if (compared.at(-1)?.after.status === 0 && request.before.status > 0) break;
  }
  return compared;
}

/** Why a program in a copy is worse than the replies before; undefined: it isn't. */
export async function problemInCopy(
  program: SealedProgram,
  rehearsal: CopyRehearsal,
): Promise<string | undefined> {
  return (
    program.failure ?? judgeRehearsal(await visitCopy(program, rehearsal), rehearsal.rules).problem?.message
  );
}
