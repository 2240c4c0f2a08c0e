import { randomUUID } from 'node:crypto';
import { type AgentMessage__Output, ShoalError } from '@shoal/common';
import type { Outbox, Request } from './outbox.js';

/** The parts of an agent's message that answer a request, and repeat its id. */
const kinds = [
  'checkResult',
  'probeResult',
  'membersResult',
  'addressResult',
  'answersResult',
  'poolResult',
  'stateCopy',
  'programsResult',
  'serviceReportResult',
  'serviceFilesResult',
  'leftoversResult',
  'actionResult',
  'repairResult',
] as const;

type Kind = (typeof kinds)[number];
type Answer<K extends Kind = Kind> = NonNullable<AgentMessage__Output[K]>;

/** Matches the answers of one agent with the requests that wait for them. */
export class PendingRequests {
  readonly #node: string;
  readonly #outbox: Outbox;
  readonly #waiting = new Map<string, { kind: Kind; settle(outcome: Answer | ShoalError): void }>();

  constructor(node: string, outbox: Outbox) {
    this.#node = node;
    this.#outbox = outbox;
  }

  /**
   * Sends a request with a new id, and resolves with its answer.
   * @throws ShoalError `deadline_exceeded`, `unavailable`
   */
  async request<K extends Kind>(
    kind: K,
    timeoutMs: number,
    make: (id: string) => Request,
  ): Promise<Answer<K>> {
    if (this.#outbox.isClosed)
      throw new ShoalError('node-not-connected', `Node "${this.#node}" is not connected`);
    const id = randomUUID();
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        settle(
          new ShoalError('node-timeout', `Node "${this.#node}" didn't answer within ${timeoutMs / 1000} s`),
        );
      }, timeoutMs);
      const settle = (outcome: Answer<K> | ShoalError): void => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        if (ShoalError.is(outcome)) reject(outcome);
        else resolve(outcome);
      };
      this.#waiting.set(id, { kind, settle });
      this.#outbox.request(make(id));
    });
  }

  /** Late answers are ignored. */
  receive(message: AgentMessage__Output): void {
    for (const kind of kinds) {
      const answer = message[kind];
      if (!answer) continue;
      const waiting = this.#waiting.get(answer.id);
      if (waiting?.kind === kind) waiting.settle(answer);
    }
  }

  /** Rejects all requests that are still waiting. */
  close(): void {
    for (const { settle } of [...this.#waiting.values()]) {
      settle(new ShoalError('node-disconnected', `The connection to node "${this.#node}" was closed`));
    }
  }
}
