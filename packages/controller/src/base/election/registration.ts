import { type Logger, ShoalError } from '@shoal/common';
import { unconfirmedError } from '../roster/leadership.js';
import { putJson } from '../store/json.js';
import {
  type ElectionKeys,
  type ElectionState,
  electionKeyNames,
  type MemberRecord,
  putLeased,
  unchanged,
} from './election-keys.js';
import { memberNamed } from './successor.js';

export interface RegistrationDeps {
  readonly electionKeys: ElectionKeys;
  /** Lifetime of the lease. */
  readonly ttlS: number;
  /** Throws unless etcd has this controller's cluster. */
  readonly checkCluster: () => Promise<void>;
  readonly logger: Logger;
}

/** This process's lease and its entry among the election keys. */
export class Registration {
  readonly #deps: RegistrationDeps;
  #lease: number | undefined;
  /** Since when another process has had this name, by `performance.now`. */
  #takenSince: number | undefined;

  constructor(deps: RegistrationDeps) {
    this.#deps = deps;
  }

  get lease(): number | undefined {
    return this.#lease;
  }

  /** Renews the lease, and reads the election keys after that. */
  async renew(): Promise<ElectionState> {
    const { electionKeys } = this.#deps;
    try {
      if (this.#lease !== undefined && !(await electionKeys.renew(this.#lease))) this.#lease = undefined;
      return await electionKeys.read();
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
  async publish(standing: ElectionState, self: MemberRecord): Promise<'current' | 'written' | 'waiting'> {
    const { electionKeys, ttlS, checkCluster } = this.#deps;
    refuseRemoved(standing, self);
    const listed = standing.members.find(({ name }) => name === self.name);
    if (listed?.alive && listed.lease !== this.#lease) return this.#waitFor(listed);
    this.#takenSince = undefined;
    const [member, alive] = [electionKeyNames.member(self.name), electionKeyNames.alive(self.name)];
    if (!listed?.alive) await checkCluster();
    else if (JSON.stringify({ ...listed, ...self }) === JSON.stringify(listed)) return 'current';
    this.#lease ??= await electionKeys.grant(ttlS);
    const lease = this.#lease;
    await electionKeys.commit(
      [member, alive].map((key) => unchanged(standing, key)),
      [putJson(member, { ...self, lease }), putLeased(alive, true, lease)],
    );
    return 'written';
  }

  #waitFor({ name, host }: MemberRecord): 'waiting' {
    const { logger, ttlS } = this.#deps;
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
    if (this.#lease !== undefined) await this.#deps.electionKeys.revoke(this.#lease).catch(() => undefined);
  }
}

/** @throws ShoalError `controller-removed` */
export function refuseRemoved({ entries }: ElectionState, self: MemberRecord): void {
  if (!entries.has(electionKeyNames.removed(self))) return;
  throw new ShoalError('controller-removed', `Controller ${self.name} was removed from the cluster`, {
    hint: 'Turn it off with "systemctl disable --now shoal-controller", or add it again with "shoal controller add".',
  });
}

/**
 * Deregisters a controller for good. Its name is free for another data directory.
 * @throws ShoalError `controller-not-found`; `leadership-unconfirmed` if the caller's term has ended
 */
export async function removeMember(electionKeys: ElectionKeys, name: string, term: number): Promise<void> {
  const member = memberNamed((await electionKeys.read()).members, name);
  const isRemoved = await electionKeys.commitIn(term, [
    { type: 'delete', key: electionKeyNames.member(name) },
    { type: 'delete', key: electionKeyNames.alive(name) },
    putJson(electionKeyNames.removed(member), true),
  ]);
  if (!isRemoved) throw unconfirmedError();
}
