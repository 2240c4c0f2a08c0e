import type { Test } from 'tap';
import { waitFor } from '../lab/machine/wait-for.js';
import type { Peer } from './peer.js';
import { disputes, type Fact, type Viewer } from './views.js';

type Tags = Readonly<Record<string, string>>;

/** Usually all agree within 5 s. If a confirmation is lost, a suspicion lasts 18 s. */
const DEADLINE_MS = 30_000;
/** After losing most of its peers, memberlist probes up to nine times more slowly, one after another. */
const APART_DEADLINE_MS = 75_000;

/** Before the first step: nodes that were lost then may have been forgotten by all. */
const FORGETTABLE = -1;

/**
 * Number of accusations allowed in one step, because probes can be late on a busy machine. A peer that
 * doesn't answer is suspected by all in each round.
 */
const CHANCE_SUSPICIONS = 3;

/**
 * A cluster with peers of several kinds, and its expected state. Each step changes something, records the new
 * state, and waits until every running peer agrees.
 */
export class MixedCluster {
  readonly #t: Test;
  readonly #label: string;
  readonly #viewers = new Map<string, Viewer>();
  readonly #facts = new Map<string, Fact>();
  readonly #ended: Peer[] = [];
  /** Nodes that have to refute their failure, because they were down. */
  readonly #returned = new Set<string>();
  /** Number of checked accusations by each peer. */
  readonly #checked = new Map<Peer, number>();
  /** Nodes that were down since the last agreement, so accusations may be correct. */
  readonly #down = new Set<string>();
  #step = 0;

  /** @param label identifies the cluster in the test's output. */
  constructor(t: Test, label: string) {
    this.#t = t;
    this.#label = label;
  }

  /** The running peers. */
  get peers(): Peer[] {
    return [...this.#viewers.values()].map((viewer) => viewer.peer);
  }

  /** Adds a peer that was started or restarted. */
  add(peer: Peer, tags: Tags): void {
    if (this.#facts.has(peer.name)) this.#returned.add(peer.name);
    this.#viewers.set(peer.name, { peer, since: this.#step });
    this.#facts.set(peer.name, {
      kind: peer.kind,
      address: peer.address,
      tags,
      state: 'alive',
      since: this.#step,
    });
  }

  async setTags(peer: Peer, tags: Tags): Promise<void> {
    await peer.setTags(tags);
    this.#change(peer, { tags });
  }

  /** Kills peers at the same time. */
  async crash(...peers: readonly Peer[]): Promise<void> {
    for (const peer of peers) this.#gone(peer, 'dead');
    await Promise.all(peers.map((peer) => peer.kill()));
  }

  /** Makes peers leave at the same time. */
  async leave(...peers: readonly Peer[]): Promise<void> {
    for (const peer of peers) this.#gone(peer, 'left');
    await Promise.all(peers.map((peer) => peer.leave()));
  }

  /** Waits until each side sees its own nodes as alive and the others as dead or not at all, like `agree`. */
  async agreeApart(what: string, sides: readonly (readonly Peer[])[]): Promise<void> {
    const facts = this.#facts;
    for (const peer of sides.flat()) {
      this.#down.add(peer.name);
      this.#returned.add(peer.name);
    }
    const apart = sides.map((side) => ({
      viewers: side.flatMap((peer) => this.#viewers.get(peer.name) ?? []),
      facts: new Map(
        [...facts].map(([name, fact]) => {
          const here = side.some((peer) => peer.name === name);
          return [
            name,
            here || fact.state !== 'alive' ? fact : { ...fact, state: 'dead' as const, since: FORGETTABLE },
          ];
        }),
      ),
    }));
    await Promise.all(
      apart.map((side) => this.#agreement(what, side.viewers, side.facts, APART_DEADLINE_MS)),
    );
    this.#judgeAccusations(what);
    for (const peer of sides.flat()) this.#down.add(peer.name);
  }

  /**
   * Waits until every running peer has the correct view of every node. Otherwise the test fails with the
   * differences. It also fails if a peer declared a running node dead, or suspected running nodes more often
   * than a busy machine explains.
   */
  async agree(what: string): Promise<void> {
    const started = performance.now();
    await this.#agreement(what, [...this.#viewers.values()], this.#facts);
    const seconds = ((performance.now() - started) / 1000).toFixed(1);
    this.#t.pass(`${this.#label}: ${what}: all ${this.#viewers.size} views agree after ${seconds} s`);
    this.#judgeAccusations(what);
    this.#step++;
  }

  /** The test fails if a peer's log has problems that the intended failures don't explain. */
  judgeLogs(): void {
    for (const peer of [...this.peers, ...this.#ended]) {
      const refutes = /Refuting an? (alive|suspect|dead) message|gossip: refuted/;
      const complaints = peer
        .complaints()
        .filter((line) => !(this.#returned.has(peer.name) && refutes.test(line)));
      this.#t.same(complaints, [], `${this.#label}: ${peer.name} logged no problems`);
    }
  }

  async #agreement(
    what: string,
    viewers: readonly Viewer[],
    facts: ReadonlyMap<string, Fact>,
    timeoutMs: number = DEADLINE_MS,
  ): Promise<void> {
    let differences: string[] = [];
    const agreed = async (): Promise<boolean> => {
      const views = await Promise.all(
        viewers.map(async (viewer) => [viewer, await viewer.peer.view().catch(String)] as const),
      );
      differences = disputes(facts, new Map(views));
      return differences.length === 0;
    };
    await waitFor(agreed, { what: 'agreement', timeoutMs }).catch(() => {
      throw new Error(`${this.#label}: ${what}: no agreement in ${timeoutMs} ms:\n${differences.join('\n')}`);
    });
  }

  #judgeAccusations(what: string): void {
    let suspicions = 0;
    for (const peer of this.peers) {
      const all = peer.accusations;
      const wrong = all.slice(this.#checked.get(peer) ?? 0).filter(({ accused }) => !this.#down.has(accused));
      this.#checked.set(peer, all.length);
      const dead = wrong.filter(({ verdict }) => verdict !== 'suspect');
      suspicions += wrong.length - dead.length;
      this.#t.same(dead, [], `${this.#label}: ${what}: ${peer.name} declared no running node dead`);
    }
    const most = `${this.#label}: ${what}: nodes that were up were suspected ${suspicions} times`;
    this.#t.ok(suspicions <= CHANCE_SUSPICIONS, most);
    this.#down.clear();
    for (const [name, { state }] of this.#facts) if (state !== 'alive') this.#down.add(name);
  }

  #gone(peer: Peer, state: 'dead' | 'left'): void {
    this.#change(peer, { state, since: this.#step });
    this.#viewers.delete(peer.name);
    this.#ended.push(peer);
    this.#down.add(peer.name);
  }

  #change(peer: Peer, change: Partial<Fact>): void {
    const fact = this.#facts.get(peer.name);
    if (!fact) throw new Error(`${peer.name} was not added`);
    this.#facts.set(peer.name, { ...fact, ...change });
  }
}
