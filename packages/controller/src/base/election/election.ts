import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import { unconfirmedError } from '../roster/leadership.js';
import type { Leader, Member, Roster } from '../roster/roster.js';
import { putJson } from '../store/json.js';
import {
  type Candidate,
  type ElectionState,
  electionKeyNames,
  type MemberRecord,
  putLeased,
  unchanged,
  valueIn,
} from './election-keys.js';
import { Registration, type RegistrationDeps, refuseRemoved, removeMember } from './registration.js';
import { campaignDelay, chooseSuccessor } from './successor.js';
import { Term, type TermDeps } from './term.js';

/** Time between two renewals of the lease, ms. */
const roundMs = 500;
/** A leader stops acting this long before its lease can end, ms. */
const marginMs = 500;
/** How long a controller that failed to lead leaves it to others, ms. */
const restMs = 5000;
/** Time for the answer to `stepDown` to reach its caller, ms. */
const answerMs = 200;
/** With these, the process must end. */
const fatal: readonly string[] = ['controller-removed', 'controller-name-in-use'];

export interface ElectionDeps extends RegistrationDeps, Pick<TermDeps, 'lead'> {
  readonly self: MemberRecord;
}

/** Keeps this controller registered, and leads whenever it has the leader key. See docs/internals/decisions/0038. */
export class Election implements Roster {
  readonly #deps: ElectionDeps;
  readonly #registration: Registration;
  readonly #listeners = new Set<() => void>();
  #standing: ElectionState = { revision: 0, members: [], leader: undefined, entries: new Map() };
  #self: MemberRecord;
  #storeProblem: ShoalError | undefined;
  #term: Term | undefined;
  #successor: string | undefined;
  #restUntil = 0;
  #ledAt = performance.now();
  #announced = '';
  #pause = new AbortController();
  #running: Promise<void> | undefined;
  readonly #stopping = new AbortController();

  constructor(deps: ElectionDeps) {
    this.#deps = deps;
    this.#self = deps.self;
    this.#registration = new Registration(deps);
  }

  get self(): Member {
    const failure = this.#term?.failure;
    // A problem of etcd passes, and says nothing about this controller.
    const problem = failure?.reason.startsWith('etcd-') ? undefined : failure?.message;
    return { ...this.#self, problem, alive: true };
  }

  get storeId(): string {
    return valueIn<string>(this.#standing, electionKeyNames.storeId) ?? '';
  }

  /** Whether it is registered and knows its role, or knows why it can't. */
  get isSettled(): boolean {
    if (this.#storeProblem !== undefined || this.#term?.failure !== undefined) return true;
    const { members, leader } = this.#standing;
    if (leader === undefined || !members.some((member) => this.#isOwn(member))) return false;
    return !this.#isOwn(leader) || this.#term?.phase === 'open';
  }

  members(): readonly (Member & Pick<Candidate, 'joined'>)[] {
    const { members } = this.#standing;
    const { self } = this;
    return members.some(({ name }) => name === self.name)
      ? members
      : [...members, { ...self, joined: Number.POSITIVE_INFINITY }];
  }

  leader(): Leader | undefined {
    const { leader } = this.#standing;
    // The key of a killed process outlives it by a few seconds.
    return leader?.name === this.self.name && !this.isLeading() ? undefined : leader;
  }

  isLeading(): boolean {
    return this.#term?.isOver === false;
  }

  storeProblem(): ShoalError | undefined {
    return this.#storeProblem;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async remove(name: string): Promise<void> {
    if (this.#term === undefined) throw unconfirmedError();
    await removeMember(this.#deps.electionKeys, name, this.#term.number);
    this.#standing = {
      ...this.#standing,
      members: this.#standing.members.filter((one) => one.name !== name),
    };
    this.#changed();
  }

  stepDown(to?: string): string {
    if (this.#storeProblem !== undefined) throw this.#storeProblem;
    const term = this.#term;
    const successor = chooseSuccessor(this.members(), this.self.name, to);
    if (successor === this.self.name) return successor;
    this.#successor = successor;
    this.#deps.logger.info({ successor }, 'stepping down');
    setTimeout(() => void term?.finish(), answerMs);
    return successor;
  }

  /** Reads the election keys once, before `run`. @throws ShoalError `controller-removed` */
  async look(): Promise<void> {
    this.#standing = await this.#deps.electionKeys.read();
    refuseRemoved(this.#standing, this.#self);
  }

  /** Changes what this controller publishes about itself. */
  describe(change: Partial<MemberRecord>): void {
    this.#self = { ...this.#self, ...change };
  }

  /** Another controller reports this leader. It counts while this one can't ask etcd. */
  heardOf({ name, term }: Pick<Leader, 'name' | 'term'>): void {
    const { members, revision } = this.#standing;
    const member = members.find((one) => one.name === name);
    if (this.#storeProblem === undefined || term <= revision || member === undefined) return;
    this.#standing = { ...this.#standing, revision: term, leader: { ...member, term } };
    this.#abandon(`controller ${name} leads now`);
    this.#announce();
  }

  /**
   * Takes part until `stop`.
   * @throws ShoalError `controller-removed`, `controller-name-in-use`
   */
  run(): Promise<void> {
    this.#running ??= this.#run();
    return this.#running;
  }

  /** Stops leading and ends the lease, so that another controller takes over at once. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    if (this.#storeProblem !== undefined) this.#term?.abandon();
    const closed = this.#term?.finish();
    this.#wake();
    await this.#running?.catch(() => undefined);
    await this.#registration.withdraw();
    await closed;
  }

  async #run(): Promise<void> {
    this.#deps.electionKeys.watch(this.#stopping.signal, () => this.#wake());
    while (!this.#stopping.signal.aborted || this.isLeading()) {
      this.#pause = new AbortController();
      const due = performance.now() + roundMs;
      const problem = await this.#round().then(
        () => undefined,
        (thrown: unknown) => ShoalError.from(thrown),
      );
      if (problem !== undefined && fatal.includes(problem.reason)) throw problem;
      this.#setProblem(problem);
      this.#announce();
      await delay(Math.max(0, due - performance.now()), undefined, { signal: this.#pause.signal }).catch(
        () => undefined,
      );
    }
  }

  async #round(): Promise<void> {
    // From before the request, because etcd counts from some moment after it.
    const heldUntil = performance.now() + this.#deps.ttlS * 1000 - marginMs;
    const standing = await this.#registration.renew();
    const loss = this.#lossIn(standing);
    this.#standing = standing;
    if (loss === undefined) this.#term?.confirm(heldUntil);
    else this.#abandon(loss);
    if (this.#stopping.signal.aborted) return;
    const { alive: _, ...record } = this.self;
    const entry = await this.#registration.publish(standing, record);
    if (entry === 'written') this.#wake();
    if (standing.entries.has(electionKeyNames.leader)) this.#ledAt = performance.now();
    if (entry === 'current' && !this.isLeading() && !this.#stopping.signal.aborted)
      await this.#stand(standing, heldUntil);
  }

  /** Why the term can't continue. */
  #lossIn({ leader, revision }: ElectionState): string | undefined {
    if (revision < this.#standing.revision) return 'etcd has returned to older data';
    if (!this.#isOwn(leader) || leader?.term !== this.#term?.number) return 'its lease in etcd has ended';
    return this.#term?.doubt?.message;
  }

  async #stand(standing: ElectionState, heldUntil: number): Promise<void> {
    const { leader, entries } = standing;
    const { lease } = this.#registration;
    const isIdle = this.#term === undefined || this.#term.phase === 'closed';
    if (leader !== undefined && this.#isOwn(leader))
      return isIdle && leader.term !== this.#term?.number
        ? this.#begin(leader.term, heldUntil)
        : this.#resign(standing);
    const due = this.#ledAt + campaignDelay(this.self, valueIn(standing, electionKeyNames.next));
    if (entries.has(electionKeyNames.leader) || !isIdle || lease === undefined) return;
    if (performance.now() < Math.max(due, this.#restUntil)) return;
    await this.#deps.electionKeys.commit(
      [electionKeyNames.leader, electionKeyNames.storeId].map((key) => unchanged(standing, key)),
      [
        putLeased(electionKeyNames.leader, lease, lease),
        putJson(electionKeyNames.storeId, this.storeId || randomUUID()),
        { type: 'delete', key: electionKeyNames.next },
      ],
    );
    this.#wake();
  }

  async #resign(standing: ElectionState): Promise<void> {
    const { electionKeys, logger } = this.#deps;
    const failure = this.#term?.failure;
    if (failure !== undefined) {
      this.#restUntil = performance.now() + restMs;
      logger.error({ err: failure }, "this controller can't lead; leaving it to another one");
    }
    const next = standing.members.filter(({ name, alive }) => alive && name === this.#successor);
    this.#successor = undefined;
    await electionKeys.commit(
      [unchanged(standing, electionKeyNames.leader)],
      [
        { type: 'delete', key: electionKeyNames.leader },
        ...next.map(({ name, lease }) => putLeased(electionKeyNames.next, name, lease)),
      ],
    );
    this.#wake();
  }

  #begin(number: number, heldUntil: number): void {
    this.#successor = undefined;
    this.#term = new Term(number, heldUntil, {
      ...this.#deps,
      storeProblem: () => this.#storeProblem,
      changed: () => this.#changed(),
    });
  }

  #abandon(reason: string): void {
    if (!this.isLeading()) return;
    this.#deps.logger.warn({ reason }, 'this controller stopped leading');
    this.#term?.abandon();
  }

  #isOwn(member: Candidate | undefined): boolean {
    return member !== undefined && member.lease === this.#registration.lease;
  }

  #setProblem(problem: ShoalError | undefined): void {
    const { logger } = this.#deps;
    const isSame = problem?.reason === this.#storeProblem?.reason;
    this.#storeProblem = problem;
    if (isSame) return;
    if (problem === undefined) logger.info('etcd is usable again');
    else logger.error({ reason: problem.reason, hint: problem.hint }, problem.message);
  }

  /** Starts the next round now. */
  #wake(): void {
    this.#pause.abort();
  }

  #changed(): void {
    this.#wake();
    this.#announce();
  }

  #announce(): void {
    const state = JSON.stringify([
      this.members(),
      this.leader(),
      this.#term?.phase,
      this.#storeProblem?.reason,
    ]);
    if (state === this.#announced) return;
    this.#announced = state;
    for (const listener of [...this.#listeners]) listener();
  }
}
