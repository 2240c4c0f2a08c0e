import { constants, openSync, rmSync, symlinkSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { finished } from 'node:stream/promises';
import type { RunCommand } from '../../host/command.js';
import { mustRun } from '../context/step-handler.js';
import type { StreamEnds } from '../model/stream-ends.js';

const keptErrorBytes = 64 * 1024;

/**
 * Connects a caller to a task with input, through FIFOs in `directory`. `render/task-recorder.ts` has their other ends.
 * Nothing of it is stored.
 * @param header what the task reads before the caller's input
 * @param run starts the task, and resolves when its recorder has ended
 * @returns the end of the task's error output
 */
export async function withSession(
  directory: string,
  {
    header,
    ends,
    command,
  }: { readonly header: string; readonly ends: StreamEnds; readonly command: RunCommand },
  run: () => Promise<void>,
): Promise<string> {
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true, mode: 0o700 });
  // The task's user can open /dev/stdout again.
  await mustRun(command, ['mkfifo', '-m', '666', 'in', 'out', 'err', 'control'], {
    directory,
    timeoutMs: 10_000,
  });
  const open = (name: string, readable: boolean) => {
    const flags = constants.O_NONBLOCK | (readable ? constants.O_RDONLY : constants.O_RDWR);
    return new Socket({ fd: openSync(join(directory, name), flags), readable, writable: !readable }).on(
      'error',
      () => {},
    );
  };
  const [input, control] = [open('in', false), open('control', false)];
  // Without a writer, the output would end between two commands of the unit.
  const writers = [open('out', false), open('err', false)];
  const [output, errorOutput] = [open('out', true), open('err', true)];
  let errors: Buffer = Buffer.alloc(0);
  errorOutput.on('data', (chunk: Buffer) => {
    errors = Buffer.concat([errors, chunk]).subarray(-keptErrorBytes);
  });
  output.once('data', (ready: Buffer) => {
    // The unit's later commands would wait for a writer.
    rmSync(join(directory, 'in'));
    symlinkSync('/dev/null', join(directory, 'in'));
    output.pause().unshift(ready.subarray(1));
    output.pipe(ends.output, { end: false });
    input.write(header);
    ends.input.pipe(input, { end: false });
    ends.input.once('end', () => input.write('', () => [input.destroy(), control.write('\n')]));
  });
  const hangUp = () => control.destroy();
  ends.signal.addEventListener('abort', hangUp);
  if (ends.signal.aborted) hangUp();
  try {
    await run();
    for (const writer of writers) writer.destroy();
    await Promise.all([output, errorOutput].map((one) => finished(one).catch(() => {})));
    return errors.toString();
  } finally {
    for (const socket of [input, control, ...writers, output, errorOutput]) socket.destroy();
    await rm(directory, { recursive: true, force: true });
  }
}
