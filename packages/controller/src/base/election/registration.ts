import { type Logger, ShoalError } from '@shoal/common';
import { unconfirmedError } from '../roster/leadership.js';
import { putJson } from '../store/json.js';
import { type Board, boardKeys, type MemberRecord, putLeased, type Standing, unchanged } from './board.js';
import { memberNamed } from './successor.js';

export interface RegistrationComponents {
  readonly board: Board;
  /** Lifetime of the lease. */
  readonly ttlS: number;
  /** Throws unless etcd has this controller's cluster. */
  readonly checkCluster: () => Promise<void>;
  readonly logger: Logger;
}

/** This process's lease and its entry on the board. */
export class Registration {
  readonly #parts: RegistrationComponents;
  #lease: number | undefined;
  /** Since when another process has had this name, by `performance.now`. */
  #takenSince: number | undefined;

  constructor(parts: RegistrationComponents) {
    this.#parts = parts;
  }

  get lease(): number | undefined {
    return this.#lease;
  }

  /** Renews the lease, and reads the board after that. */
  async renew(): Promise<Standing> {
    const { board } = this.#parts;
    try {
      if (this.#lease !== undefined && !(await board.renew(this.#lease))) this.#lease = undefined;
      return await board.read();
    } catch (error) {
      // Leases don't expire while etcd is unavailable.
      this.#takenSince = undefined;
      throw error;
    }
  }

  /**
   * Updates the entry. `waiting`: another process has this name, perhaps one that was killed a moment ago.
   * @throws ShoalError `controller-removed`, `controller-name-in-use`, and errors of etcd
   */
  async publish(standing: Standing, self: MemberRecord): Promise<'current' | 'written' | 'waiting'> {
    const { board, ttlS, checkCluster } = this.#parts;
    refuseRemoved(standing, self);
    const listed = standing.members.find(({ name }) => name === self.name);
    if (listed?.alive && listed.lease !== this.#lease) return this.#waitFor(listed);
    this.#takenSince = undefined;
    const [member, alive] = [boardKeys.member(self.name), boardKeys.alive(self.name)];
    if (!listed?.alive) await checkCluster();
    else if (JSON.stringify({ ...listed, ...self }) === JSON.stringify(listed)) return 'current';
    this.#lease ??= await board.grant(ttlS);
    const lease = this.#lease;
    await board.commit(
      [member, alive].map((key) => unchanged(standing, key)),
      [putJson(member, { ...self, lease }), putLeased(alive, true, lease)],
    );
    return 'written';
  }

  #waitFor({ name, host }: MemberRecord): 'waiting' {
    const { logger, ttlS } = this.#parts;
    if (this.#takenSince === undefined)
      logger.info(
        { controller: name, host },
        'waiting until the lease of the last process with this name ends',
      );
    this.#takenSince ??= performance.now();
    if (performance.now() - this.#takenSince < 3000 * ttlS) return 'waiting';
    throw new ShoalError(
      'controller-name-in-use',
      `A controller named "${name}" is already running on ${host}`,
      {
        hint: 'Set another "name" in controller.yaml, or stop that controller.',
      },
    );
  }

  /** Ends the lease now. Without etcd, it expires by itself. */
  async withdraw(): Promise<void> {
    if (this.#lease !== undefined) await this.#parts.board.revoke(this.#lease).catch(() => undefined);
  }
}

/** @throws ShoalError `controller-removed` */
export function refuseRemoved({ entries }: Standing, self: MemberRecord): void {
  if (!entries.has(boardKeys.removed(self))) return;
  throw new ShoalError('controller-removed', `Controller ${self.name} was removed from the cluster`, {
    hint: 'Turn it off with "systemctl disable --now shoal-controller", or add it again with "shoal controller add".',
  });
}

/**
 * Takes a controller off the board for good. Its name is free for another data directory.
 * @throws ShoalError `controller-not-found`; `leadership-unconfirmed` if the caller's term has ended
 */
export async function removeMember(board: Board, name: string, term: number): Promise<void> {
  const member = memberNamed((await board.read()).members, name);
  const isRemoved = await board.commitIn(term, [
    { type: 'delete', key: boardKeys.member(name) },
    { type: 'delete', key: boardKeys.alive(name) },
    putJson(boardKeys.removed(member), true),
  ]);
  if (!isRemoved) throw unconfirmedError();
}
