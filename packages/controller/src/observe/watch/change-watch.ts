import type { ServiceEvidence__Output } from '@shoal/common';
import {
  type CodedText,
  coded,
  type EarlierRequests,
  type EvidenceView,
  type FailureView,
  type GatePolicy,
  gateRules,
  getOrAdd,
  groupBy,
  isApplication,
  isRolloutEnded,
  kindOfService,
  type ManifestService,
  rolloutSettings,
  ShoalError,
} from '@shoal/common';
import { isGateOff } from '../../fleet/nodes/gate.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { ObservedNode } from '../../fleet/nodes/observed-node.js';
import {
  hasFailed,
  type NodeVerdict,
  type RolloutNode,
  type RolloutState,
  runs,
  type Verdicts,
} from '../../fleet/rollout/state.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import { type NodeChange, restoreObstacle, type WatchedInstance } from './after-end.js';
import { type DataSources, dataObstacle } from './application-data.js';
import type { NodeQuestions } from './ask-nodes.js';
import { CallerWatch, type CallerWatchDeps, type InstanceTurn } from './caller-watch.js';
import { type InspectDeps, type Instance, inspectInstance, restartsOf } from './instances.js';
import { evidenceOf } from './node-result.js';
import { askPools, isServing, PoolJoins, type PoolNodes } from './pool-membership.js';
import { type GateSources, rolloutGate } from './rollout-gate.js';
import type { Topology } from './topology.js';

export interface ChangeWatchDeps
  extends GateSources,
    Pick<CallerWatchDeps, 'isChanging' | 'onBroken'>,
    Pick<InspectDeps, 'calledRelease'> {
  readonly nodes: PoolNodes &
    GateSources['nodes'] &
    Pick<Nodes, 'place' | 'places' | 'ask' | 'view' | 'primaries'>;
  readonly manifests: Pick<Manifests, 'at'>;
  readonly questions: NodeQuestions;
  readonly old: Topology | undefined;
  /** The services that the rollout changes on some node. */
  readonly changed: ReadonlySet<string>;
  readonly brokenCallers: 'stop' | 'warn';
  readonly restoresApplications: boolean;
  /** When nodes last ran a good revision, if that was before their turn. */
  readonly goodUntil: ReadonlyMap<string, number>;
  readonly now: () => number;
}

/** So many nodes are watched: the first ones that change, and those in progress. */
const mostNodes = 100;

/** The watch over the services that one rollout changes. It can be rebuilt from the rollout and the agents. */
export class ChangeWatch {
  readonly revision: number;
  readonly #deps: ChangeWatchDeps;
  readonly #joins = new PoolJoins();
  /** By the changed service. */
  readonly #callers = new Map<string, CallerWatch>();
  readonly #watched = new Map<
    string,
    { readonly attempt: number; readonly instances: readonly Instance[] }
  >();

  constructor(revision: number, deps: ChangeWatchDeps) {
    this.revision = revision;
    this.#deps = deps;
  }

  /** The gate for the offer to a node that runs these services. */
  gate(
    state: RolloutState,
    node: string,
    batch: number | undefined,
    services: readonly string[] = [],
  ): GatePolicy {
    const earlier = (): EarlierRequests[] => this.#earlierRequests(state);
    return rolloutGate(state, { node, batch, services, earlier }, this.#deps);
  }

  /** The last nodes get no help: nobody waits for them, and only the watch would find their faults later. */
  #earlierRequests({ nodes }: RolloutState): EarlierRequests[] {
    if (!nodes.some(({ status }) => status === 'pending')) return [];
    const passed = this.#instances().filter(({ isFresh, own }) => !isFresh && own?.requests);
    return [...groupBy(passed, ({ service }) => service)].map(([service, all]) => ({
      service,
      requests: all.reduce((sum, { own }) => sum + (own?.requests ?? 0), 0),
      errors: all.reduce((sum, { own }) => sum + (own?.errors ?? 0), 0),
    }));
  }

  /** Whether a node is waiting for its result, or the rollout for a suspicion to be cleared. */
  get isAwaited(): boolean {
    return this.#instances()
      .map((one) => this.#withCallers(one))
      .some(({ isFresh, finding }) => isFresh || finding.state !== 'fine');
  }

  /** What the rollout has to know now. */
  verdicts(state: RolloutState, observed: ReadonlyMap<string, ObservedNode>): Verdicts {
    const nodes = new Map<string, NodeVerdict>();
    const isActive = this.#isOn(state) && !isRolloutEnded(state.status) && state.status !== 'undoing';
    for (const node of state.nodes) {
      const seen =
        node.status === 'offered' || node.status === 'offline' ? observed.get(node.node) : undefined;
      if (seen === undefined || !runs(seen, seen.hash)) continue;
      nodes.set(node.node, this.#verdict(state, node, isActive && node.status === 'offered'));
    }
    // A retry starts afresh.
    if (state.status === 'undoing' || hasFailed(state)) this.#callers.clear();
    if (!isActive) return { nodes };
    const troubled = this.#instances()
      .map((one) => this.#withCallers(one))
      .filter(({ finding }) => finding.state !== 'fine');
    const { nodeDeadlineMs } = state.policy;
    const now = this.#deps.now();
    const bad = troubled.find(
      ({ finding }) => finding.state === 'bad' || now - (finding.troubleAt ?? now) > nodeDeadlineMs,
    );
    const node = state.nodes.find((one) => one.node === bad?.node);
    // Only one: failed nodes are restored at once, the others in turns.
    if (bad && node) {
      const { text: message, parts = [] } = bad.finding;
      nodes.set(node.node, { failure: this.#failure(node, bad.service, { message, parts }) });
    }
    const [first] = troubled;
    if (first === undefined) return { nodes };
    const { caller } = first.finding;
    return { nodes, doubt: { node: first.node, service: first.service, ...(caller && { caller }) } };
  }

  #verdict(state: RolloutState, node: RolloutNode, isWatched: boolean): NodeVerdict {
    const { topology, now } = this.#deps;
    const instances = (isWatched && this.#watch(state, node, now())) || this.#instancesOn(state, node, now());
    const isAsked = this.#watched.get(node.node)?.instances === instances;
    const unasked = { seenBy: '', gap: '', before: undefined, after: undefined, isStarving: false };
    if (isWatched && isAsked && instances.some(({ poolWarning }) => poolWarning === undefined))
      return 'watch';
    const evidence: EvidenceView[] = [];
    for (const one of instances) {
      const pooled = isAsked && topology.httpPools(one.service).length > 0 && (one.pooled ?? unasked);
      const found = evidenceOf({
        ...this.#withCallers(one),
        pooled: pooled || undefined,
        ms: now() - one.changedAt,
      });
      if (found === undefined) return 'watch';
      evidence.push(found);
    }
    for (const instance of instances) instance.isFresh = false;
    const missing = evidence.find(({ verified }) => !verified);
    const mustVerify =
      this.#isOn(state) && rolloutSettings(topology.content.spec, state.services).gate?.unverified === 'fail';
    if (missing === undefined || !mustVerify) return { evidence };
    return { failure: this.#failure(node, missing.service, coded('not-verified', { detail: missing.text })) };
  }

  /** Looks at the changed services once. */
  async look(state: RolloutState): Promise<void> {
    if (!this.#isOn(state)) return;
    const changed = new Set<string>();
    for (const node of state.nodes) {
      if (node.startedAt !== null) changed.add(node.node);
      if (node.status === 'succeeded' && node.startedAt !== null) this.#watch(state, node, node.endedAt ?? 0);
      const isGone = node.status !== 'succeeded' && node.status !== 'offered';
      if (isGone) this.#watched.delete(node.node);
    }
    for (const name of this.#watched.keys()) if (!this.#deps.nodes.place(name)) this.#watched.delete(name);
    const all = this.#instances();
    const parts = { ...this.#deps, isUnchanged: (node: string) => !changed.has(node) };
    const services = [...new Set(all.map(({ service }) => service))];
    const instancesOf = (name: string): Instance[] => all.filter(({ service }) => service === name);
    await Promise.all([
      ...services.flatMap((service) => [
        inspectInstance(service, instancesOf(service), parts),
        this.#checkPools(service, instancesOf(service)),
      ]),
      ...[...this.#deps.changed].map((service) => this.#checkCallers(state, service, instancesOf(service))),
    ]);
  }

  /** Nodes count from the start of their turn, so that nothing has to be asked when they report. */
  async #checkCallers(state: RolloutState, service: string, instances: readonly Instance[]): Promise<void> {
    const { nodes, topology, goodUntil, brokenCallers } = this.#deps;
    const watch = getOrAdd(this.#callers, service, () => {
      const rules = gateRules(this.gate(state, '', 1), true);
      return new CallerWatch(service, rules, brokenCallers, this.#deps);
    });
    if (!watch.hasCallers) return;
    const own = new Set(topology.nodesOf(service, nodes.places()).map(({ name }) => name));
    const turns = state.nodes.flatMap(({ node, status, startedAt }): InstanceTurn[] => {
      const done = instances.find((one) => one.node === node);
      if (startedAt === null || !own.has(node) || (done === undefined && status !== 'offered')) return [];
      const servedAt = done && done.changedAt - (done.own?.reviewMs ?? 0);
      return [
        {
          node,
          startedAt,
          preparedMs: done?.own?.preparedMs,
          servedAt,
          goodUntil: goodUntil.get(node) ?? startedAt,
        },
      ];
    });
    await watch.look(turns);
  }

  /** An instance with what the callers of its service show, where that is worse than what it shows itself. */
  #withCallers(one: Instance): Instance & { readonly callerWarning: string | undefined } {
    const { finding, warning } = this.#callers.get(one.service) ?? {};
    const isWorse = one.finding.state === 'fine' || (one.finding.state !== 'bad' && finding?.state === 'bad');
    return { ...one, callerWarning: warning, ...(finding && isWorse && { finding }) };
  }

  /** Load balancers learn of a new backend by gossip, seconds after its node is done. */
  async #checkPools(service: string, instances: readonly Instance[]): Promise<void> {
    const { nodes, topology, now } = this.#deps;
    const joining = instances.filter(({ poolWarning }) => poolWarning === undefined);
    if (joining.length === 0) return;
    const names = joining.map(({ node }) => node);
    const pools = await askPools(nodes, [topology], service, names);
    for (const one of joining)
      one.poolWarning = isServing(nodes, one.node, service)
        ? this.#joins.warning(one.node, pools, now() - one.changedAt)
        : '';
  }

  /** Whether a node is known to have answered without errors just before its turn. */
  wasServingWell(node: string): boolean {
    const own = this.#instances().filter((one) => one.node === node && one.before?.requests);
    return own.length > 0 && own.every((one) => one.goodUntil === one.startedAt && one.before?.errors === 0);
  }

  /** For the decision after the end. */
  watched(): WatchedInstance[] {
    return this.#instances()
      .map((one) => this.#withCallers(one))
      .map(({ node, service, finding, callerWarning, before, after, rules, own }) => ({
        node,
        service,
        finding,
        callerWarning,
        hasBaseline:
          finding.caller !== undefined ||
          (before?.requests ?? 0) >= rules.minRequests ||
          (after?.requests === 0 && !!own?.found.length) ||
          (own?.traffic === 'none' && this.#isApplication(node, service)),
        isBusy: (after?.requests ?? 0) >= rules.minRequests,
      }));
  }

  #isApplication(node: string, service: string): boolean {
    const found = this.#servicesAt(node, this.revision)?.find(({ name }) => name === service);
    return found !== undefined && isApplication(kindOfService(found));
  }

  /** Why the revision before must not be restored without a person; undefined: it may. */
  async obstacle(state: RolloutState): Promise<string | undefined> {
    const changes = this.#changes(state);
    return (
      restoreObstacle(state.policy.onFailure, changes) ?? dataObstacle(changes, this.#dataSources(state))
    );
  }

  #dataSources({ from, revision }: RolloutState): DataSources {
    const { nodes, old, topology, restoresApplications } = this.#deps;
    const instancesAt = (number: number, of: Topology | undefined, name: string) =>
      (of?.nodesOf(name, nodes.places()) ?? []).map(({ name: node }) => ({
        node,
        service: this.#servicesAt(node, number)?.find((one) => one.name === name),
      }));
    return {
      restoresApplications,
      instances: (name) => [...instancesAt(revision, topology, name), ...instancesAt(from, old, name)],
      references: (name) => [...topology.references(name), ...(old?.references(name) ?? [])],
      async findData(node, directories) {
        const { directory, error } = await nodes
          .ask(node)
          .request('findData', { directories: [...directories] });
        if (error !== '') throw new Error(error);
        return directory;
      },
    };
  }

  /** What restoring the revision before would change. Nodes that were removed since don't count. */
  #changes(state: RolloutState): NodeChange[] {
    const { nodes } = this.#deps;
    return state.nodes
      .filter(({ node, batch }) => batch > 0 && nodes.place(node))
      .map((one) => {
        const { node, status } = one;
        const isKnown = status === 'succeeded' && nodes.connection(node) !== null;
        const [before, after] = [state.from, state.revision].map((revision) =>
          this.#servicesAt(node, revision)?.filter(({ name }) => this.#deps.changed.has(name)),
        );
        return { node, before, after, lasting: isKnown ? this.#lastingOn(one) : undefined };
      });
  }

  #isOn({ policy, services }: RolloutState): boolean {
    return !policy.isUndo && !isGateOff(rolloutSettings(this.#deps.topology.content.spec, services));
  }

  #instances(): Instance[] {
    return [...this.#watched.values()].flatMap(({ instances }) => instances);
  }

  /** Starts to watch a node, unless it is watched already. Undefined if there are too many. */
  #watch(state: RolloutState, node: RolloutNode, changedAt: number): readonly Instance[] | undefined {
    const known = this.#watched.get(node.node);
    if (known?.attempt === node.attempt) return known.instances;
    if (known === undefined && this.#watched.size >= mostNodes) {
      const done = [...this.#watched].findLast(([, { instances }]) =>
        instances.every(({ isFresh }) => !isFresh),
      );
      if (done === undefined || node.status !== 'offered') return undefined;
      this.#watched.delete(done[0]);
    }
    const instances = this.#instancesOn(state, node, changedAt);
    this.#watched.set(node.node, { attempt: node.attempt, instances });
    return instances;
  }

  #instancesOn(state: RolloutState, rolloutNode: RolloutNode, changedAt: number): Instance[] {
    const { node, batch, status, startedAt, previous } = rolloutNode;
    const { nodes, goodUntil, changed, topology } = this.#deps;
    const reported = this.#reported(node);
    const isReporting = reported.length > 0 || nodes.connection(node) !== null;
    const services = isReporting
      ? (rolloutNode.evidence ?? reported).map(({ service }) => service)
      : (this.#servicesAt(node, state.revision) ?? []).flatMap(({ name }) =>
          changed.has(name) ? [name] : [],
        );
    return services.map((service) => {
      const own = reported.find((one) => one.service === service);
      const isNewBackend =
        status === 'offered' &&
        topology.graph.to(service).some(({ pool }) => pool !== undefined) &&
        (previous === 0 || !this.#servicesAt(node, state.from)?.some(({ name }) => name === service));
      return {
        node,
        service,
        own,
        rules: gateRules(this.gate(state, node, batch), own?.restarted ?? true, service),
        goodUntil: goodUntil.get(node) ?? startedAt ?? changedAt,
        startedAt: startedAt ?? changedAt,
        changedAt,
        restarts: restartsOf(node, service, this.#deps),
        isFresh: status === 'offered',
        poolWarning: isNewBackend ? undefined : '',
        finding: {
          state: 'fine',
          since: changedAt - (status === 'offered' ? (own?.reviewMs ?? 0) : 0),
          text: '',
        },
      };
    });
  }

  /** Undefined if the node's manifest doesn't compile. */
  #servicesAt(node: string, revision: number): readonly ManifestService[] | undefined {
    const place = this.#deps.nodes.place(node);
    const compiled = place && this.#deps.manifests.at(place, revision);
    return ShoalError.is(compiled) ? undefined : (compiled?.manifest.services ?? []);
  }

  #failure(node: RolloutNode, service: string, cause: CodedText): FailureView {
    const lastingSteps = this.#lastingOn(node);
    const failure = { service, step: 'gate', ...cause, output: '', undone: node.previous > 0 };
    return lastingSteps.length === 0 ? failure : { ...failure, lastingSteps };
  }

  /** The agent's report may be about a later change by now. */
  #lastingOn({ node, evidence }: RolloutNode): string[] {
    return (evidence ?? this.#reported(node)).flatMap(({ lastingSteps = [] }) => lastingSteps);
  }

  #reported(node: string): readonly ServiceEvidence__Output[] {
    const { nodes, changed } = this.#deps;
    return (nodes.measured(node)?.evidence ?? []).filter(({ service }) => changed.has(service));
  }
}
