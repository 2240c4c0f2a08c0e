import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import type { KeySet } from './key-set.js';
import { advance, firstSet, publish, rejoin, rotatesAt } from './machine.js';
import { keyNamed, minute, running, settings } from './sets.test.support.js';

const tickMs = 20_000;
/** What validators and issuers really do. */
const real = { cacheMs: 5 * minute, tokenMs: 20 * minute };

/** A node keeps serving and signing while it is offline, or refuses new versions. */
interface Node {
  inForce: KeySet;
  reported: KeySet;
  offlineUntil: number;
  refusesUntil: number;
}

/** A cluster under random faults for two days, with a schedule and rotations on request. */
class World {
  rotations = 0;
  refused = 0;
  #now = 0;
  #set: KeySet;
  #backup: string;
  /** After a restore: the copy on the nodes, until an operator has decided. */
  #copy: KeySet | undefined;
  #controllerAwayUntil = 0;
  /** The expiry of the last token of each key. */
  readonly #tokens = new Map<string, number>();
  readonly #nodes: Node[] = [];
  readonly #validators = Array.from({ length: 6 }, () => ({ until: 0, kids: [] as readonly string[] }));
  readonly #random: () => number;

  constructor(seed: number, declared: typeof real) {
    this.#random = seededRandom(seed);
    this.#set = firstSet(
      'login',
      { ...settings, ...declared, rotateEveryMs: 60 * minute },
      keyNamed('first'),
    );
    this.#backup = JSON.stringify(this.#set);
    for (const _ of [1, 2, 3]) this.#join();
    for (; this.#now < 2 * 24 * 60 * minute; this.#now += tickMs) {
      this.#disturb();
      if (this.#now >= this.#controllerAwayUntil) this.#control();
      this.#serve();
    }
  }

  #disturb(): void {
    const later = (minutes: number): number => this.#now + this.#random() * minutes * minute;
    if (this.#happens(0.003)) this.#anyNode().offlineUntil = later(90);
    if (this.#happens(0.003)) this.#anyNode().refusesUntil = later(90);
    if (this.#happens(0.002)) this.#backup = JSON.stringify(this.#set);
    if (this.#happens(0.003)) {
      this.#controllerAwayUntil = later(30);
      this.#set = JSON.parse(JSON.stringify(this.#set)) as KeySet;
    }
    if (this.#happens(0.0005)) {
      this.#copy ??= this.#set;
      this.#set = JSON.parse(this.#backup) as KeySet;
    }
  }

  #control(): void {
    const now = this.#now;
    const isConnected = (node: Node): boolean => this.#copy === undefined && now >= node.offlineUntil;
    for (const node of this.#nodes.filter(isConnected)) {
      if (this.#happens(0.5)) node.reported = node.inForce;
      if (this.#happens(0.3) && now >= node.refusesUntil) node.inForce = this.#set;
    }
    const reports = this.#nodes.map((node) => ({
      ...running(node.reported),
      ...(!isConnected(node) && { serves: null }),
    }));
    const before = running(this.#set).current;
    this.#set = advance(this.#set, reports, now);
    if (running(this.#set).current !== before) this.rotations += 1;
    if ((rotatesAt(this.#set) ?? Number.POSITIVE_INFINITY) <= now || this.#happens(0.02))
      this.#set = publish(this.#set, keyNamed(`key of ${now}`, now), now);
    if (this.#copy === undefined) {
      if (this.#happens(0.001)) this.#join();
      if (this.#happens(0.001) && this.#nodes.length > 2) this.#nodes.shift();
    } else if (this.#happens(0.05)) {
      this.#set = rejoin(this.#set, this.#copy);
      this.#copy = undefined;
    }
  }

  /** Every node signs a token, and every validator gets every valid token. */
  #serve(): void {
    const now = this.#now;
    for (const { inForce } of this.#nodes) this.#tokens.set(running(inForce).current, now + real.tokenMs);
    for (const [kid, until] of this.#tokens) if (until <= now) this.#tokens.delete(kid);
    for (const validator of this.#validators) {
      if (validator.until <= now || this.#happens(0.02))
        Object.assign(validator, {
          until: now + real.cacheMs,
          kids: running(this.#anyNode().inForce).serves,
        });
      for (const kid of this.#tokens.keys()) if (!validator.kids.includes(kid)) this.refused += 1;
    }
  }

  #join(): void {
    this.#nodes.push({ inForce: this.#set, reported: this.#set, offlineUntil: 0, refusesUntil: 0 });
  }

  #anyNode(): Node {
    return this.#nodes[Math.floor(this.#random() * this.#nodes.length)] as Node;
  }

  #happens(probability: number): boolean {
    return this.#random() < probability;
  }
}

t.test('no valid token is ever refused by validators that cache for five minutes', async (t) => {
  let rotations = 0;
  for (let seed = 1; seed <= 20; seed += 1) {
    const world = new World(seed, real);
    t.equal(world.refused, 0, `seed ${seed}`);
    rotations += world.rotations;
  }
  t.ok(rotations > 500, `${rotations} rotations`);
});

t.test('tokens are refused if the spec understates either time', async (t) => {
  t.ok(new World(1, { ...real, cacheMs: 2 * minute }).refused > 0);
  t.ok(new World(1, { ...real, tokenMs: 15 * minute }).refused > 0);
});
