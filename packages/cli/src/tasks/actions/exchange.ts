import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError, type StreamRequest, type StreamResponse } from '@shoal/common';

/** The local ends of a stream. */
export interface LocalEnds {
  /** Parts of up to 1 MiB. */
  readonly input?: AsyncIterator<Buffer> | undefined;
  readonly write?: ((output: Buffer) => Promise<void>) | undefined;
  /** With the bytes of input and output so far. */
  onProgress?(bytes: number): void;
  /** Terminates the command. */
  readonly signal: AbortSignal;
}

/** Calls `service.stream` or `task.stream`. */
export type SendPart<Result> = (
  part: StreamRequest,
) => Promise<StreamResponse & { readonly result?: Result }>;

/** The node ends a command after a minute without a call. */
const [keepAliveMs, retryMs, retryForMs] = [15_000, 1000, 60_000];

/**
 * Sends the input and receives the output of a running command, side by side, until it ends. It continues after a broken
 * connection. If it throws, the caller should cancel the command.
 */
export async function exchange<Result>(call: SendPart<Result>, ends: LocalEnds): Promise<Result> {
  const ended = new AbortController();
  const signal = AbortSignal.any([ends.signal, ended.signal]);
  const send: SendPart<Result> = (part) => repeated(call, part, signal);
  const bytes = { input: 0, output: 0 };
  const count = (side: keyof typeof bytes) => (offset: number) => {
    bytes[side] = offset;
    ends.onProgress?.(bytes.input + bytes.output);
  };
  const interrupted = new Promise<never>((_, reject) => {
    const cancel = () => reject(new ShoalError('cancelled', 'Cancelled'));
    ends.signal.addEventListener('abort', cancel, { once: true });
    if (ends.signal.aborted) cancel();
  });
  // A reader such as a pager can hold the output up for long.
  const keepAlive = setInterval(() => void call({ input: '' }).catch(() => {}), keepAliveMs);
  try {
    const sent = sendInput(send, ends.input, count('input')).then(() => interrupted);
    return await Promise.race([receiveOutput(send, ends.write, count('output')), sent, interrupted]);
  } finally {
    clearInterval(keepAlive);
    ended.abort();
  }
}

async function sendInput(
  send: SendPart<unknown>,
  input: LocalEnds['input'],
  onSent: (offset: number) => void,
): Promise<void> {
  let inputOffset = 0;
  for (let read = await input?.next(); read?.done === false; read = await input?.next()) {
    const part = { input: read.value.toString('base64'), inputOffset };
    while (inputOffset === part.inputOffset) inputOffset = (await send(part)).inputOffset ?? Infinity;
    if (inputOffset === Infinity) return;
    onSent(inputOffset);
  }
  // Ctrl-C also ends the program before a pipe, and what that wrote isn't the whole input.
  await delay(0);
  await send({ inputOffset, inputEnds: true });
}

async function receiveOutput<Result>(
  send: SendPart<Result>,
  write: LocalEnds['write'],
  onReceived: (offset: number) => void,
): Promise<Result> {
  for (let outputOffset = 0; ;) {
    const { result, output = '' } = await send({ outputOffset });
    if (result !== undefined) return result;
    const part = Buffer.from(output, 'base64');
    await write?.(part);
    outputOffset += part.length;
    onReceived(outputOffset);
  }
}

async function repeated<Result>(
  call: SendPart<Result>,
  part: StreamRequest,
  signal: AbortSignal,
): ReturnType<SendPart<Result>> {
  for (const deadline = performance.now() + retryForMs; ; await delay(retryMs)) {
    signal.throwIfAborted();
    try {
      return await call(part);
    } catch (cause) {
      const { code, reason, message } = ShoalError.from(cause);
      const isLost =
        code === 'unavailable' || code === 'deadline_exceeded' || reason === 'change-outcome-unknown';
      if (!isLost) throw cause;
      if (performance.now() > deadline)
        throw new ShoalError('action-outcome-unknown', `Contact with the command was lost: ${message}`, {
          cause,
          hint: 'The node terminates it, unless it has ended. Check the service before you repeat it.',
        });
    }
  }
}
