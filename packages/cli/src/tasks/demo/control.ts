import { once } from 'node:events';
import { chmod, type FileHandle, open, rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { ShoalError, type ShoalErrorJson } from '@shoal/common';
import type { CommandContext } from '../../terminal/context.js';
import { printable } from '../../terminal/output/text.js';
import { userCommand } from './user-command.js';

// Commands from a second terminal run in the demo's process. It owns the other processes, and can restore them however
// that command ends. The client sends one line, and gets lines of JSON. Closing its side interrupts the command.

/** A line of a command's output. With `--json`, it is printed as it is. */
export interface DemoMessage {
  readonly text: string;
  /** Since the start of a scenario. */
  readonly seconds?: number;
  /** At the end of a scenario: the demo's requests during it. */
  readonly requests?: number;
  readonly failed?: number;
}

/** Runs a command such as `traffic off`. */
export type ControlHandler = (
  command: string,
  send: (message: DemoMessage) => void,
  interrupted: AbortSignal,
) => Promise<void>;

type Reply = DemoMessage | { readonly error: ShoalErrorJson | null };

/** The directory's own path may be too long for a socket. */
function socketIn(directory: FileHandle): string {
  return `/proc/self/fd/${directory.fd}/demo.sock`;
}

/** Serves commands. The returned function interrupts those that run, and waits for them. */
export async function serveControl(directory: string, handle: ControlHandler): Promise<() => Promise<void>> {
  const running = new Map<AbortController, Promise<void>>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const interruption = new AbortController();
    for (const event of ['end', 'error']) socket.on(event, () => interruption.abort());
    running.set(
      interruption,
      answer(socket, handle, interruption.signal).finally(() => running.delete(interruption)),
    );
  });
  const folder = await open(directory);
  await rm(socketIn(folder), { force: true });
  await once(server.listen(socketIn(folder)), 'listening');
  await chmod(socketIn(folder), 0o600);
  return async () => {
    server.close();
    for (const interruption of running.keys()) interruption.abort();
    await Promise.all(running.values());
    await folder.close();
  };
}

async function answer(socket: Socket, handle: ControlHandler, signal: AbortSignal): Promise<void> {
  const send = (reply: Reply): void => void socket.write(`${JSON.stringify(reply)}\n`);
  try {
    const [command] = await once(socket, 'data', { signal });
    await handle(String(command).trim(), send, signal);
    send({ error: null });
  } catch (error) {
    send({ error: ShoalError.from(error).toJSON() });
  }
  socket.destroySoon();
}

async function connectTo(directory: string): Promise<Socket> {
  let folder: FileHandle | undefined;
  try {
    folder = await open(directory);
    const socket = connect(socketIn(folder));
    await once(socket, 'connect');
    return socket;
  } catch (cause) {
    throw new ShoalError('demo-not-running', `No demo is running in ${directory}`, {
      hint: `Start one in another terminal with \`${userCommand()} demo\` and wait until it serves, or name its directory with --dir.`,
      cause,
    });
  } finally {
    await folder?.close();
  }
}

/**
 * Runs a command in the demo of this directory, and prints its output.
 * @throws ShoalError `demo-not-running`, or the command's own error
 */
export async function askDemo(context: CommandContext, directory: string, command: string): Promise<void> {
  const socket = await connectTo(directory);
  socket.write(`${command}\n`);
  context.interrupted.addEventListener('abort', () => socket.end());
  for await (const line of createInterface(socket)) {
    const reply = JSON.parse(line) as Reply;
    if ('error' in reply) {
      if (reply.error === null) return;
      throw ShoalError.fromJson(reply.error);
    }
    const time =
      reply.seconds === undefined ? '' : context.paint.dim(`${String(reply.seconds).padStart(3)} s  `);
    context.showLine(reply, ({ text }) => `${time}${printable(text)}\n`);
  }
  throw new ShoalError('demo-not-running', 'The demo has stopped');
}
