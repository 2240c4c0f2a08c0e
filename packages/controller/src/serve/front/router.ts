import { setTimeout as pause } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import type { Roster } from '../../base/roster/roster.js';
import { interrupted, leaderUnavailable, stopping } from './front-errors.js';
import type { HandlerSlot } from './handler-slot.js';

/** One attempt to pass a request to the leader. */
export interface Attempt {
  readonly leader: string;
  /** Aborts when the client leaves or another leader is elected. */
  readonly signal: AbortSignal;
  /** `sent`: the leader may have the request. `answered`: the client has a part of the response. */
  progress: 'unsent' | 'sent' | 'answered';
}

/** A request that only the leader can answer. */
export interface RoutedRequest<T> {
  /** Whether repeating it is harmless. */
  readonly isRead: boolean;
  /** Aborts when the client leaves. */
  readonly signal: AbortSignal;
  /** Replaces the router's own limit. */
  readonly waitMs?: number | undefined;
  serve(handlers: T): void;
  /** Resolves when the leader's answer was passed on, even if that is an error. */
  forward(attempt: Attempt): Promise<void>;
}

/** How long a request waits for a leader, ms: longer than an election, shorter than clients and balancers wait. */
export const leaderWaitMs = 15_000;
const retryMs = 100;

type Leaders = Pick<Roster, 'self' | 'leader' | 'onChange' | 'storeProblem'>;

/** Decides whether a request is served here, forwarded, kept waiting, repeated or refused. */
export class Router {
  readonly #roster: Leaders | undefined;
  readonly #waitMs: number;

  /** Without a roster, requests only wait for this controller's start. */
  constructor(roster: Leaders | undefined, waitMs: number = leaderWaitMs) {
    this.#roster = roster;
    this.#waitMs = waitMs;
  }

  /** @throws ShoalError `unavailable`, whose reason says whether the request may have been carried out */
  async route<T>(local: HandlerSlot<T>, request: RoutedRequest<T>): Promise<void> {
    const deadline = performance.now() + (request.waitMs ?? this.#waitMs);
    while (!request.signal.aborted) {
      if (local.current !== undefined) return request.serve(local.current);
      if (this.#roster === undefined && local.wasAttached) throw stopping();
      const obstacle = await this.#tryLeader(request);
      if (obstacle === undefined) return;
      if (performance.now() >= deadline) throw this.#explain(obstacle);
      await pause(retryMs);
    }
  }

  /** The error for a request that was served here when the handlers were detached. */
  cutOff(isRead: boolean): ShoalError {
    return this.#roster === undefined && isRead ? stopping() : interrupted(isRead);
  }

  /** Returns why the request must be tried again; undefined if it was answered. */
  async #tryLeader<T>(request: RoutedRequest<T>): Promise<string | undefined> {
    const roster = this.#roster;
    if (roster === undefined) return 'The controller is still starting';
    const leader = roster.leader()?.name;
    if (leader === undefined) return 'The controllers have no leader';
    if (leader === roster.self.name) return `The leader ${leader} isn't ready`;
    const ended = new AbortController();
    const end = (): void => ended.abort();
    request.signal.addEventListener('abort', end);
    const unsubscribe = roster.onChange(() => {
      if ((roster.leader()?.name ?? leader) !== leader) end();
    });
    const attempt: Attempt = { leader, signal: ended.signal, progress: 'unsent' };
    try {
      await request.forward(attempt);
      return undefined;
    } catch (thrown) {
      const canRepeat = attempt.progress === 'unsent' || (attempt.progress === 'sent' && request.isRead);
      if (!canRepeat) throw interrupted(request.isRead);
      return ShoalError.is(thrown)
        ? `No leader answers. ${thrown.message}`
        : `The leader ${leader} doesn't answer`;
    } finally {
      unsubscribe();
      request.signal.removeEventListener('abort', end);
      end();
    }
  }

  #explain(obstacle: string): ShoalError {
    const problem = this.#roster?.storeProblem();
    if (problem === undefined) return leaderUnavailable(obstacle);
    return leaderUnavailable(`${obstacle}. No leader can be elected: ${problem.message}`, problem.hint);
  }
}
