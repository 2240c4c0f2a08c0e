import { randomUUID } from 'node:crypto';
import {
  type AgentMessage__Output,
  agentRequests,
  type ReceivedResponse,
  type RequestBody,
  type RequestName,
  ShoalError,
  type TimeoutArgument,
} from '@shoal/common';
import type { Outbox } from './outbox.js';

interface Waiting {
  readonly name: RequestName;
  settle(outcome: ReceivedResponse<RequestName> | ShoalError): void;
}

const rows = Object.entries(agentRequests);

/** Matches the responses of one agent with the requests that wait for them. */
export class PendingRequests {
  readonly #node: string;
  readonly #outbox: Outbox;
  readonly #waiting = new Map<string, Waiting>();

  constructor(node: string, outbox: Outbox) {
    this.#node = node;
    this.#outbox = outbox;
  }

  /**
   * Sends a request with a new id, and resolves with its response.
   * @throws ShoalError `deadline_exceeded`, `unavailable`
   */
  async send<N extends RequestName>(
    name: N,
    body: RequestBody<N>,
    ...[ownTimeoutMs]: TimeoutArgument<N>
  ): Promise<ReceivedResponse<N>> {
    if (this.#outbox.isClosed)
      throw new ShoalError('node-not-connected', `Node "${this.#node}" is not connected`);
    const row = agentRequests[name];
    const timeoutMs = ownTimeoutMs ?? row.timeoutMs ?? 0;
    const id = randomUUID();
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        settle(
          new ShoalError('node-timeout', `Node "${this.#node}" didn't answer within ${timeoutMs / 1000} s`),
        );
      }, timeoutMs);
      const settle = (outcome: ReceivedResponse<N> | ShoalError): void => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        if (ShoalError.is(outcome)) reject(outcome);
        else resolve(outcome);
      };
      this.#waiting.set(id, { name, settle });
      this.#outbox.request({ [name]: row.bareId ? id : { ...body, id } });
    });
  }

  /** Late responses are ignored. */
  receive(message: AgentMessage__Output): void {
    for (const [name, row] of rows) {
      const response = message[row.response];
      if (!response) continue;
      const waiting = this.#waiting.get(response.id);
      if (waiting?.name === name) waiting.settle(response);
    }
  }

  /** Rejects all requests that are still waiting. */
  close(): void {
    for (const { settle } of [...this.#waiting.values()]) {
      settle(new ShoalError('node-disconnected', `The connection to node "${this.#node}" was closed`));
    }
  }
}
