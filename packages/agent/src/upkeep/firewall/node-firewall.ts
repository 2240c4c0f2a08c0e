import { isDeepStrictEqual } from 'node:util';
import {
  coded,
  type Exposures,
  type FirewallPolicy,
  type FirewallState,
  groupBy,
  isPublicAddress,
  type Logger,
  messageOf,
  needsRules,
  SerialQueue,
} from '@shoal/common';
import type { Occupant } from '../../converge/model/rendered.js';
import type { Clock } from '../../host/clock.js';
import { StepError } from '../../host/step-error.js';
import type { FirewallHost } from './firewall-host.js';
import { noRecord, readRecord, recordingStepMs, writeRecord } from './firewall-record.js';
import { type Addresses, guardsOf, withLeftBehind } from './guards.js';
import { identitiesOf } from './identities.js';
import { foundPorts } from './listeners.js';
import { rulesetOf } from './ruleset.js';
import { keptVisitors, type LoadedRules, visitorsOf } from './visitor-log.js';

export interface NodeFirewallDeps {
  readonly host: Pick<FirewallHost, keyof FirewallHost>;
  /** Where to keep the `FirewallRecord`. */
  readonly file: string;
  /** How long the rules of a service that was already running only record, ms. */
  readonly recordForMs: number;
  /** The services in force. Undefined: they aren't known, so the rules stay as they are. */
  readonly occupants: () => Promise<readonly Occupant[] | undefined>;
  readonly isChanging: (service: string) => boolean;
  readonly addresses: (policy: FirewallPolicy) => Addresses;
  /** False while a node lacks the list of nodes, so that new rules would lock those out. */
  readonly knowsNodes: () => boolean;
  /** `state` returns something else now. */
  readonly changed: () => void;
  readonly clock: Pick<Clock, 'now' | 'elapsed'>;
  readonly logger: Logger;
}

/** How often visitors are collected, and lost rules are repaired, ms. */
const intervalMs = 30_000;
const containerProblem =
  "its kernel can't tell containers apart, so they can reach their neighbors. That needs Linux 5.13";

/** Keeps this host's rules in line with the policy, its services and the cluster's addresses, and collects who was refused. */
export class NodeFirewall {
  readonly #deps: NodeFirewallDeps;
  readonly #queue = new SerialQueue();
  /** The versions that are being applied. They have rules before they start. */
  readonly #incoming = new Map<string, Occupant>();
  readonly #uids = new Map<string, number>();
  readonly #macs = new Map<string, string>();
  readonly #scans = new Map<string, number>();
  #record = noRecord;
  #inForce: readonly Occupant[] | undefined;
  #loaded: (LoadedRules & { readonly digest: string }) | undefined;
  #tried = '';
  #problem = '';
  #watchedAt: number | undefined;
  #known = { stored: '', reported: '' };
  #isDue = false;
  /** The table may hold sightings from before the present rules. */
  #isReloaded = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: NodeFirewallDeps) {
    this.#deps = deps;
  }

  /** The rules from before the start stay until it has all that it needs for new ones. */
  async start(): Promise<void> {
    this.#record = await readRecord(this.#deps.file);
    this.#timer = setInterval(() => this.update(), intervalMs).unref();
    this.update();
  }

  /** The rules stay in force. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#timer = undefined;
    await this.#queue.idle();
    await this.#store(true);
  }

  /** Undefined before a standalone host's first policy. */
  get exposures(): Exposures | undefined {
    return this.#record.exposures;
  }

  get policy(): FirewallPolicy {
    return this.#record.policy;
  }

  /** Resolves when the rules are in force, or have failed. */
  receive(policy: FirewallPolicy, digest: string, exposures?: Exposures): Promise<void> {
    return this.#guarded(async () => {
      // What was seen so far is judged by the rules that saw it.
      await this.#readTable();
      const present = [
        ...(this.#inForce ?? (await this.#deps.occupants()) ?? []),
        ...this.#incoming.values(),
      ];
      const whole = withLeftBehind(
        policy,
        this.#record.policy,
        present.map(({ name }) => name),
      );
      this.#record = { ...this.#record, policy: whole, digest, ...(exposures && { exposures }) };
      await this.#load();
    });
  }

  /** Like `collect`, for when services or nodes may have changed. Calls are combined. */
  update(): void {
    if (this.#isDue || this.#timer === undefined) return;
    this.#isDue = true;
    void this.collect();
  }

  /** Looks for visitors and for ports that nobody has declared, and loads the rules again if they are gone. */
  collect(): Promise<void> {
    return this.#guarded(async () => {
      const { host, clock } = this.#deps;
      this.#isDue = false;
      await this.#readTable();
      if (this.#inForce?.length) {
        const found = foundPorts(this.#record.found, await host.listeners(), this.#inForce, clock.now());
        this.#record = { ...this.#record, found };
      }
      await this.#load();
    });
  }

  /**
   * Call it before each step of a change, since any may create a user or start a program.
   * Throws StepError if `isNew` and the service would start with open ports.
   */
  async cover(occupant: Occupant, isNew: boolean): Promise<void> {
    const { name, users } = occupant;
    const known = this.#incoming.get(name) ?? this.#inForce?.find((one) => one.name === name);
    if (
      !isDeepStrictEqual(known, occupant) ||
      users.some((user) => !this.#uids.has(user)) ||
      (isNew && !this.#loaded)
    ) {
      this.#incoming.set(name, occupant);
      await this.#guarded(() => this.#load());
    }
    const access = this.#record.policy.services.find((one) => one.name === name);
    if (isNew && this.#loaded === undefined && this.#problem !== '' && access && needsRules(access))
      throw new StepError(coded('firewall-failed', { detail: this.#problem }));
  }

  /** `isWhole`: with the clients that are admitted, of which a public port has ever new ones. */
  state(isWhole = false): FirewallState {
    const { policy, recordedMs, visitors, found } = this.#record;
    const exposed = groupBy(
      found.filter(({ name }) => name === 'undeclared'),
      ({ service }) => service,
    );
    const leftMs = (name: string): number => Math.max(0, this.#deps.recordForMs - (recordedMs[name] ?? 0));
    const recording = policy.services.flatMap(({ name, recording }) =>
      recording ? [[name, Math.ceil(leftMs(name) / recordingStepMs) * recordingStepMs]] : [],
    );
    return {
      digest: this.#tried,
      problem: this.#problem,
      recording: Object.fromEntries(recording),
      undeclared: Object.fromEntries(
        [...exposed].map(([service, all]) => [service, all.map(({ port }) => port)]),
      ),
      visitors: visitors.filter(({ outcome }) => isWhole || outcome !== 'admitted'),
      scans: Object.fromEntries(this.#scans),
    };
  }

  #guarded(work: () => Promise<void>): Promise<void> {
    return this.#queue.run(async () => {
      try {
        await work();
        await this.#store();
      } catch (err) {
        if (this.#problem !== messageOf(err))
          this.#deps.logger.error({ err }, "the firewall's rules aren't in force");
        this.#problem = messageOf(err);
      }
      this.#tried = this.#record.digest;
      this.#announce();
    });
  }

  async #readTable(): Promise<void> {
    const { host, clock } = this.#deps;
    const loaded = this.#loaded;
    if (loaded === undefined) return;
    const { digest, sightings = [] } = (await host.collect()) ?? {};
    const [now, elapsed] = [clock.now(), clock.elapsed()];
    // A busy client is seen until the moment in which it is admitted. That doesn't show that it uses a wrong address.
    const seen = visitorsOf(sightings, loaded, now).filter(
      ({ isElsewhere }) => !(isElsewhere && this.#isReloaded),
    );
    this.#isReloaded = false;
    for (const { service, outcome, address } of seen)
      if (outcome === 'refused' && isPublicAddress(address) && !loaded.addresses.nodes().includes(address))
        this.#scans.set(service, (this.#scans.get(service) ?? 0) + 1);
    if (digest !== loaded.digest) this.#loaded = undefined;
    const watchedMs = this.#loaded ? elapsed - (this.#watchedAt ?? elapsed) : 0;
    const { policy, recordedMs, visitors } = this.#record;
    const times = policy.services.flatMap(({ name, recording }) =>
      recording ? [[name, (recordedMs[name] ?? 0) + watchedMs]] : [],
    );
    this.#watchedAt = elapsed;
    this.#record = {
      ...this.#record,
      recordedMs: Object.fromEntries(times),
      visitors: keptVisitors([...visitors, ...seen], loaded, now),
    };
  }

  async #load(): Promise<void> {
    const { host, clock, isChanging } = this.#deps;
    const { policy, digest, found } = this.#record;
    const ended = [...this.#incoming.keys()].filter((name) => !isChanging(name));
    this.#inForce = (await this.#deps.occupants()) ?? this.#inForce;
    for (const name of ended) this.#incoming.delete(name);
    if (digest === '' || this.#inForce === undefined) return;
    if (this.#inForce.length > 0 && !this.#deps.knowsNodes()) return;
    const occupants = [...this.#inForce, ...this.#incoming.values()].map((one) => ({
      ...one,
      ports: [...one.ports, ...found.filter(({ service }) => service === one.name)],
    }));
    const addresses = this.#deps.addresses(policy);
    // A host without services needs no nftables.
    const guards = occupants.length === 0 ? [] : guardsOf(policy, occupants, addresses);
    if (guards.length === 0 && this.#loaded === undefined) return;
    await this.#identify(occupants);
    const identities = identitiesOf(occupants, { uids: this.#uids, macs: this.#macs });
    const ruleset = rulesetOf(guards, identities, addresses);
    const before = this.#loaded;
    if (before?.digest !== ruleset.digest || !isDeepStrictEqual(before.identities, identities)) {
      this.#loaded = undefined;
      this.#isReloaded = true;
      this.#problem = (await host.load(ruleset, identities, before === undefined)) ? '' : containerProblem;
      if (before === undefined) this.#watchedAt = clock.elapsed();
    }
    this.#loaded = { guards, identities, addresses, digest: ruleset.digest };
    this.#record = {
      ...this.#record,
      visitors: keptVisitors(this.#record.visitors, this.#loaded, clock.now()),
    };
  }

  async #identify(occupants: readonly Occupant[]): Promise<void> {
    const { host } = this.#deps;
    const users = new Set(occupants.flatMap((one) => one.users));
    // A user that was deleted can come back with another id.
    for (const user of this.#uids.keys()) if (!users.has(user)) this.#uids.delete(user);
    const missing = [...users].filter((user) => !this.#uids.has(user));
    if (missing.length > 0) for (const [user, uid] of await host.uids(missing)) this.#uids.set(user, uid);
    if (this.#loaded !== undefined) return;
    // A container that started before it had a fixed address keeps the one from podman.
    for (const { name, originalName = name } of this.#inForce?.filter(
      ({ network }) => network === 'bridge',
    ) ?? []) {
      const mac = await host.mac(originalName);
      if (mac !== undefined) this.#macs.set(name, mac);
    }
  }

  /** The times of visitors, and the ever new addresses from the internet, aren't worth a write or a report of their own. */
  #essentials(): unknown {
    const { visitors, scans: _, ...rest } = this.state();
    const known = visitors.filter(
      ({ outcome, address }) => outcome === 'recorded' || !isPublicAddress(address),
    );
    return [
      rest,
      known.map((one) => JSON.stringify({ ...one, lastAt: Math.floor(one.lastAt / recordingStepMs) })).sort(),
    ];
  }

  async #store(isLast = false): Promise<void> {
    const record = this.#record;
    const stored = JSON.stringify([
      record.digest,
      record.exposures,
      record.found.map(({ port }) => port),
      this.#essentials(),
    ]);
    if (record.digest === '' || (stored === this.#known.stored && !isLast)) return;
    // A full disk is reported elsewhere, and the rules are in force nevertheless.
    await writeRecord(this.#deps.file, record).then(
      () => (this.#known.stored = stored),
      (err: unknown) => this.#deps.logger.warn({ err }, "the firewall's record wasn't stored"),
    );
  }

  #announce(): void {
    const reported = JSON.stringify(this.#essentials());
    if (reported === this.#known.reported) return;
    this.#known.reported = reported;
    this.#deps.changed();
  }
}
