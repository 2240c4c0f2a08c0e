import assert from 'node:assert';
import { generateKeyPairSync } from 'node:crypto';
import {
  type AgentMessage__Output,
  type BlueprintSet,
  getOrAdd,
  type Logger,
  SerialQueue,
  type Spec,
  version,
} from '@shoal/common';
import { putJson } from '../../../base/store/json.js';
import { keys } from '../../../base/store/keys.js';
import type { Store } from '../../../base/store/store.js';
import { Manifests, snapshotBlueprints } from '../../../records/manifests/manifests.js';
import type { ServiceRevisions } from '../../../records/manifests/mixed-manifests.js';
import { Revisions } from '../../../records/manifests/revisions.js';
import type { Entry } from '../../nodes/node-entry.js';
import { newEntry } from '../../nodes/node-entry.js';
import { observeEntries } from '../../nodes/observe-entries.js';
import { Offers } from '../../nodes/offers.js';
import type { MessageSink } from '../../nodes/outbox.js';
import { Session } from '../../nodes/session.js';
import { Targets } from '../../nodes/targets.js';
import type { DriverDeps } from '../driver.js';
import { RolloutDriver } from '../driver.js';
import type { Policy } from '../policy.js';
import { policyOf } from '../policy.js';
import type { RolloutsDeps } from '../rollouts.js';
import { Rollouts } from '../rollouts.js';
import type { RolloutState } from '../state.js';
import { beginRollout } from '../state.js';
import type { ModelAgent } from './model-agent.test.support.js';

const privateKeyPem = generateKeyPairSync('ed25519')
  .privateKey.export({ type: 'pkcs8', format: 'pem' })
  .toString();
/** Seconds after which a disconnected node is offline. */
const awaySeconds = 5;

/** What outlasts a controller. */
export interface ModelWorld {
  readonly store: Store;
  readonly blueprints: BlueprintSet;
  readonly agents: ReadonlyMap<string, ModelAgent>;
  readonly limit: number;
  readonly logger: Logger;
  /** Seconds. */
  readonly now: number;
  /** The services whose tasks have run in each rollout. Default: none. */
  readonly migrated?: readonly string[];
  stored(state: RolloutState): void;
}

/** One process of the controller, with its real rollouts, targets, manifests and offers, but without a network. */
export class ModelController {
  readonly targets: Targets = new Targets();
  readonly rollouts: Rollouts;
  readonly driver: RolloutDriver;
  readonly offers: Offers;
  readonly queue: SerialQueue = new SerialQueue();
  readonly #world: ModelWorld;
  readonly #entries = new Map<string, Entry>();
  readonly #revisions: Revisions;
  readonly #manifests: Manifests;
  #open: readonly number[] = [];
  #changed: (node: string) => void = () => {};

  constructor(world: ModelWorld) {
    const { store, logger, limit } = world;
    const { targets, queue } = this;
    const revisions = new Revisions(store);
    const manifests = new Manifests(store, revisions, { id: 'c', privateKeyPem });
    const vault = { sealFor: () => [], sealedBytes: () => 0 };
    const common = { store, revisions, manifests, targets, queue, vault, logger };
    const presence = ({ session, awaySince }: Entry) =>
      session ? 'connected' : world.now - awaySince < awaySeconds ? 'away' : 'offline';
    const nodes: DriverDeps['nodes'] & RolloutsDeps['nodes'] = {
      places: () => [...this.#entries.values()].map(({ record }) => record),
      place: (name) => this.#entries.get(name)?.record,
      measured: (name) => this.#entries.get(name)?.measured ?? null,
      observe: (query) =>
        observeEntries(this.#entries, query, { ...common, drains: { get: () => [] }, presence }),
      onChange: (listener) => {
        this.#changed = listener;
      },
      targetsChanged: async (names) => {
        for (const revision of this.#open)
          world.stored((await this.rollouts.read(revision)) ?? assert.fail());
        for (const state of this.rollouts.current) world.stored(state);
        this.#open = this.rollouts.running.map(({ revision }) => revision);
        for (const name of names) this.#reconcile(name);
      },
    };
    this.#world = world;
    this.#revisions = revisions;
    this.#manifests = manifests;
    this.offers = new Offers(common);
    this.rollouts = new Rollouts({
      ...common,
      nodes,
      limit,
      stepEvents: { list: async () => [] },
      events: { publish: () => {} },
    });
    this.driver = new RolloutDriver({
      ...{ ...common, nodes, rollouts: this.rollouts },
      migrated: async () => world.migrated ?? [],
      takeBack: ({ services }) => this.#takeBack(services),
      clocks: () => ({ at: world.now * 1000, elapsed: world.now * 1000, boot: '' }),
      monotonic: () => 0,
    });
    for (const name of world.agents.keys()) this.#entry(name);
  }

  async start(): Promise<void> {
    await this.targets.load(this.#world.store);
    await this.driver.start();
    this.#open = this.rollouts.running.map(({ revision }) => revision);
  }

  /** The node reports, or has no connection. */
  link(name: string, agent: ModelAgent, isUp: boolean, isOutdated: boolean): void {
    const entry = this.#entry(name);
    if (isUp) {
      if (Boolean(entry.session?.needsUpgrade) !== isOutdated) entry.session = null;
      entry.session ??= connect(name, agent, isOutdated ? '0.0.1' : version);
      entry.measured = agent.report();
      entry.awaySince = this.#world.now;
    } else entry.session = null;
    this.#reconcile(name);
  }

  async servicesAt(revision: number): Promise<Spec['services']> {
    return (JSON.parse((await this.#revisions.record(revision)).spec) as Spec).services;
  }

  /** Must be called within the queue. */
  async commit(services: Spec['services'], policy: Policy): Promise<number> {
    const { blueprints, now } = this.#world;
    const revision = this.rollouts.versions.latest + 1;
    const spec = { cluster: 'c', services };
    const { hashes, writes } = snapshotBlueprints(spec, blueprints);
    const record = {
      number: revision,
      createdAt: 0,
      file: 'cluster.yaml',
      spec: JSON.stringify(spec),
      blueprints: hashes,
    };
    const begun = beginRollout({ revision, from: 0, at: now * 1000, policy });
    this.#manifests.parsed(record.spec, spec);
    await this.rollouts.commit(
      begun,
      { spec, blueprints, secrets: {} },
      {
        writes: [...writes, putJson(keys.revision(revision), record)],
      },
    );
    return revision;
  }

  async #takeBack(revisions: ServiceRevisions): Promise<void> {
    const services = { ...(await this.servicesAt(this.rollouts.versions.wanted)) };
    for (const [name, revision] of Object.entries(revisions)) {
      const old = (await this.servicesAt(revision))[name];
      if (old) services[name] = old;
      else delete services[name];
    }
    await this.commit(services, { ...policyOf(), only: [], isCorrection: true });
  }

  #entry(name: string): Entry {
    return getOrAdd(this.#entries, name, () =>
      newEntry({ name, site: 'default' } as Entry['record'], this.#world.now),
    );
  }

  #reconcile(name: string): void {
    this.offers.reconcile(this.#entry(name));
    this.#entry(name).session?.outbox.flush();
    this.#changed(name);
  }
}

function connect(name: string, agent: ModelAgent, agentVersion: string): Session {
  const ignore = (): void => {};
  const write: MessageSink['write'] = ({ offer }) => {
    if (offer) agent.offered(offer);
    return true;
  };
  const listener = { reported: ignore, stepEvents: ignore, fullOfferAsked: ignore, seen: ignore };
  const session = new Session(name, { write, once: ignore }, listener, ignore);
  const first = {
    sequence: 0,
    hello: { agentVersion },
    report: { full: true },
    stepEvents: [],
    fullOffer: null,
  };
  session.receive(first as unknown as AgentMessage__Output);
  // The model reads only plain manifests.
  session.receive({ ...first, sequence: 1, report: null, fullOffer: {} } as unknown as AgentMessage__Output);
  return session;
}
