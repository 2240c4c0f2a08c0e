import { type OperationName, onlyReads, outcomeUnknown, ShoalError } from '@shoal/common';
import type { ControllerClient } from './client.js';

/** A client for one address. */
export interface Connection extends ControllerClient {
  /** Whether it was used, and isn't connected now. */
  isBroken(): boolean;
}

export interface FailoverDeps {
  /** The addresses of each controller, host:port. The first controller is preferred. */
  readonly controllers: readonly (readonly string[])[];
  /** The first of these addresses that answers. */
  readonly choose: (servers: readonly string[]) => Promise<string | undefined>;
  readonly open: (server: string) => Connection;
}

/** Errors that another controller may not have. */
const ofOneController = [
  'server-unreachable',
  'leader-unavailable',
  'leader-changed',
  'etcd-unreachable',
  'etcd-no-quorum',
];

/**
 * A client that goes to the next controller when one fails. It repeats a call there once, unless that is a change
 * which may have been made. Streams end with their error, because only their reader knows where to continue.
 */
export function withFailover({ controllers, choose, open }: FailoverDeps): ControllerClient {
  let order = [...controllers];
  const connections = new Map<Connection, string>();
  let current: Connection | undefined;
  let choosing: Promise<Connection> | undefined;

  const chooseNext = async (): Promise<Connection> => {
    const server = await choose(order.flat());
    if (server === undefined) throw noneAnswers(controllers.flat());
    current = open(server);
    connections.set(current, server);
    return current;
  };
  const leave = (failed: Connection): void => {
    const hasFailed = (addresses: readonly string[]) => addresses.includes(connections.get(failed) ?? '');
    order = [...order.filter((addresses) => !hasFailed(addresses)), ...order.filter(hasFailed)];
    connections.delete(failed);
    failed.close();
    if (current === failed) current = undefined;
  };
  const connected = async (): Promise<Connection> => {
    if (current?.isBroken()) leave(current);
    if (current !== undefined) return current;
    choosing ??= chooseNext().finally(() => {
      choosing = undefined;
    });
    return choosing;
  };
  /** Returns whether the error was a reason to leave. */
  const leaveAfter = (connection: Connection, { reason }: ShoalError): boolean => {
    const isOfOne = ofOneController.includes(reason);
    if (isOfOne) leave(connection);
    return isOfOne;
  };
  const tryCall = async <T>(
    operation: OperationName,
    send: (to: Connection) => Promise<T>,
    isLast = false,
  ): Promise<T> => {
    const connection = await connected();
    try {
      return await send(connection);
    } catch (thrown) {
      const error = ShoalError.from(thrown);
      if (!leaveAfter(connection, error)) throw error;
      const canRepeat = onlyReads(operation) || error.reason === 'leader-unavailable';
      if (!canRepeat && error.reason === 'server-unreachable') throw outcomeUnknown();
      if (!canRepeat || isLast) throw error;
      return tryCall(operation, send, true);
    }
  };
  return {
    hasFailover: true,
    call: (operation, input) => tryCall(operation, (to) => to.call(operation, input)),
    async *watch(operation, input, signal) {
      const connection = await connected();
      try {
        if (!signal.aborted) yield* connection.watch(operation, input, signal);
      } catch (thrown) {
        leaveAfter(connection, ShoalError.from(thrown));
        throw thrown;
      }
    },
    close: () => current?.close(),
  };
}

function noneAnswers(servers: readonly string[]): ShoalError {
  return new ShoalError(
    'server-unreachable',
    `No controller of this cluster answers at ${servers.join(', ')}`,
    {
      hint: 'Check that they are running: systemctl status shoal-controller',
    },
  );
}
