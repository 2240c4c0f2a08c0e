import { didYouMean, type Logger, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { ignoreUnwritable } from '../../base/store/ignore-unwritable.js';
import type { Store } from '../../base/store/store.js';
import type { PauseReasons } from '../../fleet/nodes/pause-reasons.js';
import type { ChangeRequest } from '../../observe/timeline/request-events.js';
import { type AuditLog, createAuditLog, outcomeOf } from '../../records/audit/audit.js';
import { resultOf } from '../../records/audit/entries.js';
import { outcomeWithout, targetIn } from '../../records/audit/redact.js';
import { RefusedChanges } from '../../records/audit/refused-changes.js';
import type { AnyOperation, OperationContext } from '../../records/feature/rows.js';
import type { Claim, Idempotency, Replay } from '../../records/idempotency/idempotency.js';
import { checkPermission } from './check-permission.js';
import { validateInput } from './input-validation.js';
import { changes, describeOperation } from './table.js';

/** One finished call, for metrics. `code` is `ok` or the error's code. */
export interface OperationObservation {
  readonly operation: string;
  readonly door: Actor['door'];
  readonly code: string;
  readonly seconds: number;
  readonly stream: boolean;
}

/** What a dispatcher needs. */
export interface DispatcherDeps<Deps> {
  readonly operations: readonly AnyOperation<Deps>[];
  readonly parts: Deps;
  readonly store: Store;
  /** Default: never on hold. */
  readonly holds?: PauseReasons;
  /** Default: idempotency keys are ignored. */
  readonly idempotency?: Idempotency;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
  readonly observe?: (observation: OperationObservation) => void;
  /** Adapts each answer and error to the cluster and the caller. Default: they stay as they are. */
  readonly present?: (operation: string, result: unknown, actor: Actor) => Promise<unknown>;
  /** Called for each request to change something, before it runs, and again if it fails. */
  readonly requested?: (request: ChangeRequest) => void;
}

/**
 * Runs operations for gRPC and HTTP: checks role and input, and writes the audit log. Failures are
 * ShoalErrors.
 */
export interface Dispatcher {
  readonly operations: readonly AnyOperation[];
  readonly audit: AuditLog;
  /**
   * For operations with one response. A write with an `idempotencyKey` runs at most once, and `signal` doesn't
   * abort it. Reads ignore the key.
   */
  call(
    name: string,
    input: unknown,
    actor: Actor,
    signal: AbortSignal,
    idempotencyKey?: string,
  ): Promise<unknown>;
  /**
   * For streams. They end when `signal` aborts or the subject ends. A refused request fails with the first
   * `next`.
   */
  watch(name: string, input: unknown, actor: Actor, signal: AbortSignal): AsyncIterable<unknown>;
}

/**
 * The error for the caller after an unexpected one, whose message is only logged: it may contain anything.
 */
export function defect(cause: unknown): ShoalError {
  return new ShoalError('internal', 'Internal error in the controller', {
    hint: "See the controller's log for details",
    cause,
  });
}

function rowOf(operations: readonly AnyOperation[], name: string, stream: boolean): AnyOperation {
  const row = operations.find((one) => one.name === name);
  if (row === undefined) {
    const meant = didYouMean(
      name.slice(0, 100),
      operations.map((one) => one.name),
    );
    throw new ShoalError(
      'operation-unknown',
      `There is no operation ${JSON.stringify(name.slice(0, 100))}${meant}`,
      { hint: 'operations.list returns all operations' },
    );
  }
  if (row.stream && !stream) {
    throw new ShoalError('operation-is-a-stream', `${name} returns a stream`, { hint: 'Use Watch' });
  }
  if (!row.stream && stream) {
    throw new ShoalError('operation-is-no-stream', `${name} returns one response, not a stream`, {
      hint: 'Use Call',
    });
  }
  return row;
}

export function createDispatcher<Deps>(deps: DispatcherDeps<Deps>): Dispatcher {
  const { operations, parts, store, logger, observe, present = (_, result) => result } = deps;
  const audit = createAuditLog(store);
  const recording = { ...deps, audit, refusedChanges: new RefusedChanges(deps.now) };

  /** Reads are only recorded if they are refused. */
  const recordRefusedRead = async (
    row: AnyOperation,
    input: unknown,
    actor: Actor,
    thrown: unknown,
  ): Promise<void> => {
    if (changes(row) || resultOf(outcomeOf(thrown)) !== 'refused') return;
    const target = targetIn(input);
    const outcome = outcomeWithout(thrown, input, target);
    await audit.record({ at: deps.now(), actor, operation: row.name, input: target, outcome });
  };

  const observed = ({ name: operation, stream }: AnyOperation, actor: Actor) => {
    const startedAt = performance.now();
    return (code: string) =>
      observe?.({
        operation,
        stream,
        door: actor.door,
        code,
        seconds: (performance.now() - startedAt) / 1000,
      });
  };
  const failed = (row: AnyOperation, thrown: unknown, done: (code: string) => void): ShoalError => {
    const known = ShoalError.is(thrown);
    done(known ? thrown.code : 'internal');
    if (known) return thrown;
    logger.error({ err: thrown, operation: row.name }, 'operation failed');
    return defect(thrown);
  };
  const contextOf = (actor: Actor, signal: AbortSignal): OperationContext<never> => ({
    parts: parts as never,
    actor,
    signal,
    describe: () => operations.map(describeOperation),
  });

  return {
    operations,
    audit,
    async call(name, input, actor, signal, idempotencyKey) {
      const row = rowOf(operations, name, false);
      const done = observed(row, actor);
      try {
        const output = await callRow(row, input, contextOf(actor, signal), recording, idempotencyKey);
        done('ok');
        return present(name, output, actor);
      } catch (thrown) {
        await recordRefusedRead(row, input, actor, thrown);
        throw await present(name, failed(row, thrown, done), actor);
      }
    },
    async *watch(name, input, actor, signal) {
      const row = rowOf(operations, name, true);
      const done = observed(row, actor);
      try {
        checkPermission(row, actor);
        validateInput(row, input);
        if (row.stream)
          for await (const item of row.watch(input as never, contextOf(actor, signal)))
            yield present(name, item, actor);
        done('ok');
      } catch (thrown) {
        await recordRefusedRead(row, input, actor, thrown);
        throw await present(name, failed(row, thrown, done), actor);
      }
    },
  };
}

interface Recording extends Pick<DispatcherDeps<unknown>, 'now' | 'requested' | 'holds' | 'idempotency'> {
  readonly audit: AuditLog;
  readonly refusedChanges: RefusedChanges;
}

async function callRow(
  row: AnyOperation,
  input: unknown,
  context: OperationContext<never>,
  components: Recording,
  key: string | undefined,
): Promise<unknown> {
  if (row.stream) throw new ShoalError('internal', `${row.name} returns a stream`);
  if (!changes(row) || row.audit === undefined) {
    checkPermission(row, context.actor);
    validateInput(row, input);
    return row.run(input as never, context);
  }
  const { actor } = context;
  const changing = { ...row, audit: row.audit };
  const claim = await admit(changing, input, actor, components, key);
  if (claim === undefined) return callAudited(changing, input, context, components);
  if ('output' in claim) {
    // Under its own name, so that the log shows each change once. A full store must not withhold the answer.
    const replayed = { operation: row.name, firstAt: claim.firstAt };
    await components.audit
      .record({ at: components.now(), actor, operation: 'request.replay', input: replayed, outcome: 'ok' })
      .catch(ignoreUnwritable);
    return claim.output;
  }
  const run = () => claim.run(async (signal) => row.run(input as never, { ...context, signal }));
  return callAudited({ ...changing, run }, input, context, components).finally(claim.release);
}

type UnaryRow = Extract<AnyOperation, { readonly stream: false }>;
type ChangingRow = UnaryRow & { readonly audit: NonNullable<UnaryRow['audit']> };

/** Checks a request to change something, then its idempotency key if it has one. Records a refusal. */
async function admit(
  row: ChangingRow,
  input: unknown,
  actor: Actor,
  { audit, now, requested, refusedChanges, idempotency }: Recording,
  key: string | undefined,
): Promise<Replay | Claim | undefined> {
  const request = { operation: row.name, actor };
  try {
    refusedChanges.check(request);
    checkPermission(row, actor);
    validateInput(row, input);
    return key === undefined ? undefined : await idempotency?.claim({ ...request, key, input });
  } catch (thrown) {
    const error = ShoalError.from(thrown);
    // Otherwise a used key would allow unlimited guesses at a password in its input.
    if (error.reason === 'idempotency-key-reused') refusedChanges.count(request);
    // Input that isn't valid is left out: it could contain secrets in unexpected places.
    requested?.({ ...request, input: null, error });
    await audit.record({ ...request, at: now(), input: null, outcome: outcomeOf(thrown), refused: true });
    throw thrown;
  }
}

/**
 * Runs an operation that changes something. It is recorded as `started` before the change, and the outcome is
 * added after it. So a full disk refuses the change, and a crash leaves a trace. If the part writes the
 * record itself, in the transaction of the change, only requests that changed nothing are recorded here.
 */
async function callAudited(
  row: ChangingRow,
  input: unknown,
  context: OperationContext<never>,
  { audit, now, requested, refusedChanges, holds }: Recording,
): Promise<unknown> {
  const { actor } = context;
  const request = { operation: row.name, actor };
  const recorded = row.audit.input(input as never);
  const record = (outcome: string, id?: string, refused = false) =>
    audit.record({ ...request, at: now(), input: recorded, outcome, refused }, id);
  const own = row.audit.writtenByPart;
  const id = own === undefined ? await record('started') : undefined;
  requested?.({ operation: row.name, input: recorded, actor });
  try {
    holds?.check(row.name);
    const output = await row.run(input as never, context);
    if (own === undefined || !own(output as never)) await record('ok', id);
    return output;
  } catch (thrown) {
    const outcome = outcomeWithout(thrown, input, recorded);
    const refused =
      resultOf(outcome) === 'refused' || ShoalError.from(thrown).reason.endsWith('-rate-limited');
    if (id !== undefined && refused) refusedChanges.count(request);
    requested?.({ ...request, input: recorded, error: ShoalError.from(thrown) });
    await record(outcome, id, refused);
    throw thrown;
  }
}
