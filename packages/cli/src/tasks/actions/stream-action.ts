import { setTimeout as delay } from 'node:timers/promises';
import { type ActionRunView, type OperationInput, type OperationOutput, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';

/** The local ends of an action's stream. */
export interface LocalEnds {
  /** Parts of up to 1 MiB. */
  readonly input?: AsyncIterator<Buffer> | undefined;
  readonly write?: ((output: Buffer) => Promise<void>) | undefined;
  /** With the bytes of input and output so far. */
  onProgress(bytes: number): void;
  /** Terminates the action. */
  readonly signal: AbortSignal;
}

type Client = Pick<ControllerClient, 'call'>;
type Part = OperationInput<'service.stream'>;

/** The node ends an action after a minute without a call. */
const [keepAliveMs, retryMs, retryForMs] = [15_000, 1000, 60_000];

/** Runs an action with `input` or `output`. It continues after a broken connection. */
export async function streamAction(
  client: Client,
  request: OperationInput<'service.run'>,
  ends: LocalEnds,
): Promise<ActionRunView> {
  const { node, stream = '' } = await client.call('service.run', { ...request, stream: true });
  const address = { name: request.name, action: request.action, node, stream };
  try {
    return await exchange((part) => repeated(client, { ...address, ...part }, ends.signal), ends);
  } catch (thrown) {
    if (ShoalError.from(thrown).reason === 'action-failed') throw thrown;
    const last = await client.call('service.stream', { ...address, cancel: true }).catch(() => undefined);
    // An import may have been committed just before.
    if (last?.result && ends.write === undefined) return last.result;
    throw thrown;
  }
}

async function exchange(
  send: (part: Partial<Part>) => Promise<OperationOutput<'service.stream'>>,
  { input, write, onProgress, signal }: LocalEnds,
): Promise<ActionRunView> {
  let [inputOffset, outputOffset, inputEnds] = [0, 0, input === undefined];
  let unsent: Buffer | undefined;
  let reading: Promise<IteratorResult<Buffer>> | undefined;
  for (;;) {
    if (input && !inputEnds && unsent === undefined) {
      reading ??= input.next();
      const read = await within(reading, signal);
      if (read !== undefined) [reading, unsent, inputEnds] = [undefined, read.value, read.done === true];
    }
    // Ctrl-C also ends the program before a pipe, and what that wrote isn't the whole input.
    if (signal.aborted) throw new ShoalError('cancelled', 'Cancelled');
    const data = unsent && { input: unsent.toString('base64') };
    const response = await within(send({ ...data, inputOffset, inputEnds, outputOffset }), signal, Infinity);
    if (response === undefined) continue;
    if (response.result) return response.result;
    if (response.inputOffset !== inputOffset) [inputOffset, unsent] = [response.inputOffset ?? 0, undefined];
    const output = Buffer.from(response.output ?? '', 'base64');
    await write?.(output);
    outputOffset += output.length;
    onProgress(inputOffset + outputOffset);
  }
}

/** Undefined if the signal or the time comes first. */
function within<T>(work: Promise<T>, signal: AbortSignal, ms = keepAliveMs): Promise<T | undefined> {
  return new Promise<T | undefined>((resolve, reject) => {
    const giveUp = () => resolve(undefined);
    const timer = ms === Infinity ? undefined : setTimeout(giveUp, ms).unref();
    signal.addEventListener('abort', giveUp);
    if (signal.aborted) giveUp();
    void work.then(resolve, reject).finally(() => {
      clearTimeout(timer);
      signal.removeEventListener('abort', giveUp);
    });
  });
}

async function repeated(
  client: Client,
  part: Part,
  signal: AbortSignal,
): Promise<OperationOutput<'service.stream'>> {
  for (const deadline = performance.now() + retryForMs; ; await delay(retryMs)) {
    try {
      return await client.call('service.stream', part);
    } catch (cause) {
      const { code, reason, message } = ShoalError.from(cause);
      const isLost =
        code === 'unavailable' || code === 'deadline_exceeded' || reason === 'change-outcome-unknown';
      if (!isLost || signal.aborted) throw cause;
      if (performance.now() > deadline)
        throw new ShoalError('action-outcome-unknown', `Contact with the action was lost: ${message}`, {
          cause,
          hint: 'The node terminates it, unless it has ended. Check the service before you repeat it.',
        });
    }
  }
}
