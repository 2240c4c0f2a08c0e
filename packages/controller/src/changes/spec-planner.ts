import { setImmediate } from 'node:timers/promises';
import {
  adminAccessChanges,
  adminAccessWarnings,
  balancersOf,
  callWarnings,
  changedBalancers,
  drainedWords,
  type FailureView,
  intendedChanges,
  listed,
  type Plan,
  type PlanNode,
  rolloutSettings,
  ruleBypasses,
  ShoalError,
  type Spec,
  type SpecAttachments,
  sharedUserWarnings,
  unknownServiceWarnings,
} from '@shoal/common';
import type { Actor } from '../base/callers/actor.js';
import type { CertificateDelivery } from '../fleet/certificate-delivery/certificate-delivery.js';
import type { PortChanges } from '../fleet/firewall/port-changes.js';
import { networkWarnings } from '../fleet/network/exposure.js';
import type { DrainRequests } from '../fleet/nodes/drain-requests.js';
import type { Nodes } from '../fleet/nodes/nodes.js';
import { primaryChange } from '../fleet/nodes/primaries-last.js';
import { isHealthy } from '../fleet/nodes/report.js';
import { desiredManifest, type Targets } from '../fleet/nodes/targets.js';
import { touchedServices } from '../fleet/rollout/change-summary.js';
import { planRollout } from '../fleet/rollout/plan-rollout.js';
import { withPoolOrder } from '../fleet/rollout/pool-order.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { revisionSummary } from '../fleet/rollout/view.js';
import { plannedTasks } from '../fleet/tasks/rollout-tasks.js';
import type { TaskRuns } from '../fleet/tasks/task-runs.js';
import type { Watcher } from '../observe/watch/watcher.js';
import type { BlueprintLibrary } from '../records/blueprints/blueprint-library.js';
import type { CompiledManifest, SpecCompiler } from '../records/manifests/compiler.js';
import { diffImages } from '../records/manifests/diff-decisions.js';
import { diffSpecs } from '../records/manifests/diff-specs.js';
import {
  asWritten,
  type Manifests,
  type NodePlace,
  type RevisionContent,
  withDecisions,
} from '../records/manifests/manifests.js';
import { mixManifests } from '../records/manifests/mixed-manifests.js';
import type { Revisions } from '../records/manifests/revisions.js';
import { seesPlainSecrets, withoutPlainSecrets } from '../records/manifests/shown-spec.js';
import { unifiedDiff } from '../records/manifests/unified-diff.js';
import type { Vault } from '../records/vault/vault.js';
import { openAttachments, previewAttachments, withAttached } from './attachments.js';
import { blueprintChanges } from './blueprint-changes.js';
import type { Creation, Creations } from './creations.js';
import { idleRestoreWarnings } from './databases/idle-restores.js';
import { backupProxyWarnings } from './databases/proxy-warnings.js';
import { removedDatabaseWarnings } from './databases/removed-databases.js';
import type { EditRequest, ServiceEdits } from './edits/service-edits.js';
import { settingsWarnings } from './edits/settings-warnings.js';
import { identityServers } from './identity/identity-servers.js';
import { needsDowntime, versionWarnings, withDowntime } from './identity/keycloak-versions.js';
import { realmWarnings } from './identity/realm-removals.js';
import { unknownDigest } from './images/image-pins.js';
import type { LossDetector } from './loss-detector.js';
import { knownRefusal, planNode } from './plan-node.js';
import { planSecrets } from './plan-secrets.js';
import { removalWarnings } from './removal-warnings.js';
import type { Scopes } from './scopes/scopes.js';
import type { SpecChecker } from './spec-checker.js';
import type { Ownership, Pins, Reach, SpecResolver } from './spec-resolver.js';
import type { Releases } from './uploads/releases.js';
import type { WayBack } from './way-back/way-back.js';

export interface SpecPlannerDeps {
  readonly checker: Pick<SpecChecker, 'check'>;
  readonly releases: Pick<Releases, 'check' | 'reverts'>;
  readonly resolver: SpecResolver;
  readonly serviceEdits: Pick<ServiceEdits, 'merge'>;
  readonly losses: Pick<LossDetector, 'of'>;
  readonly wayBack: Pick<WayBack, 'losses'>;
  readonly portChanges: Pick<PortChanges, 'describe'>;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Manifests;
  readonly targets: Pick<Targets, 'get' | 'good'>;
  readonly nodes: Nodes;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current'>;
  readonly creations: Creations;
  readonly scopes: Pick<Scopes, 'admit' | 'checkOwned' | 'hiddenNames'>;
  readonly vault: Pick<Vault, 'ageKey' | 'names'>;
  readonly library: Pick<BlueprintLibrary, 'stage'>;
  readonly certificateDelivery: Pick<CertificateDelivery, 'dryRun'>;
  readonly drains: Pick<DrainRequests, 'all'>;
  readonly taskRuns: Pick<TaskRuns, 'of'>;
  readonly watcher: Pick<Watcher, 'rehearsals'>;
}

interface PlanRequest extends EditRequest, SpecAttachments {
  readonly onNodes: boolean;
  readonly nodes?: readonly string[];
  /** Use no secret, and contact neither registries nor, whatever `onNodes` says, nodes for a dry run. */
  readonly isPreview?: boolean;
}

/** A node's manifest before and after the change. */
interface NodeChange {
  readonly place: NodePlace;
  readonly present: CompiledManifest | undefined;
  readonly next: CompiledManifest;
  /** That of `next` if only other rollouts have something to do there. */
  readonly runningHash: string;
}

/** Shows what a spec would change, without changing anything. */
export class SpecPlanner {
  readonly #deps: SpecPlannerDeps;

  constructor(deps: SpecPlannerDeps) {
    this.#deps = deps;
  }

  /**
   * With `onNodes`, the nodes do a dry run; `nodes` limits that to some of them.
   * @throws ShoalError like `SpecChanges.apply`, `not_found` for an unknown node
   */
  async plan(input: PlanRequest, actor: Actor): Promise<Plan> {
    const { checker, releases, revisions, nodes, manifests, rollouts, creations, scopes } = this.#deps;
    const { isPreview = false } = input;
    const attached = await (isPreview ? previewAttachments : openAttachments)(input, actor, this.#deps);
    const request = {
      ...input,
      ...(await this.#deps.serviceEdits.merge(input, (known) => withAttached(known, attached))),
      author: actor.name,
      scope: actor.scope,
    };
    const { subset } = request;
    const { spec, blueprints, warnings, document, text } = await checker.check(
      request,
      await scopes.hiddenNames(actor),
      attached,
    );
    await releases.check({ spec, blueprints, document, subset }, actor, Object.values(input.uploads ?? {}));
    const { latest } = rollouts.versions;
    const compared = subset?.revision ?? latest;
    const before = compared === 0 ? undefined : await revisions.record(compared);
    const old = compared === 0 ? undefined : asWritten(await manifests.content(compared));
    // Where the rollout will start from. It differs from the latest revision after a failure.
    const from = subset?.revision ?? rollouts.versions.wanted;
    const running = from === 0 ? undefined : await manifests.content(from);
    // Throws for unknown nodes.
    for (const name of input.nodes ?? []) nodes.view(name);
    const isAsked = (name: string): boolean =>
      !isPreview && input.onNodes && (input.nodes?.includes(name) ?? true);
    const creation = await creations.prepare({ spec, blueprints }, actor.name, { attached });
    const wanted = { spec, blueprints, secrets: creation.versions(subset) };
    const secrets = await scopes.admit(wanted, actor, { created: creation.created, base: from });
    const open = { content: { ...wanted, secrets }, text: request, scope: actor.scope, subset };
    const pins = await this.#deps.resolver.pin(open, actor, creation.attached, isPreview);
    const places = await this.#deps.resolver.place(open);
    const content = withDecisions(open.content, { ...pins, ...places });
    const { owned, ...ownership } = await this.#ownership(content, request, actor);
    const compiler = manifests.compiler(content);
    // With hundreds of services, each of these steps takes tens of milliseconds.
    await setImmediate();
    const next = this.#nextManifests(compiler, owned);
    await setImmediate();
    const planned = await Promise.all(
      next.map((one) => this.#planNode(one, isAsked(one.place.name), creation, content.spec)),
    );
    const losses = [
      ...(await this.#deps.losses.of(content, actor.name, subset && [...subset.services, ...owned])),
      ...(await releases.reverts(spec, request)),
      ...(await this.#deps.wayBack.losses(content, owned, { repeated: creation.repeated })),
    ];
    const forSecrets = await planSecrets(
      creation.spec,
      blueprints,
      { newest: (name) => secrets[name] },
      before?.secrets ?? {},
      new Set(creation.attached.map(({ name }) => name)),
    );
    const changed = new Set(planned.flatMap(({ services }) => services));
    const rehearsals = await this.#deps.watcher.rehearsals(from, content, changed);
    const [replaced, services] = withPoolOrder(running, content);
    const [servers, settings] = [identityServers(running, content, owned), rolloutSettings(spec, owned)];
    const rollout = planRollout(
      { ...content.spec, services, rollout: needsDowntime(servers) ? withDowntime(settings) : settings },
      next.map(({ place, next: { hash, manifest }, runningHash }, index) => {
        const measured = nodes.measured(place.name);
        const changed = planned[index]?.services ?? [];
        const services = changed.filter((name) => manifest.services.some((service) => service.name === name));
        const old = manifests.at(place, from);
        const primary = primaryChange(
          manifest.services,
          ShoalError.is(old) ? [] : (old?.manifest.services ?? []),
          measured,
        );
        return {
          place,
          hash,
          running: runningHash,
          healthy: isHealthy(measured),
          ...(nodes.presence(place.name) === 'offline' && { presence: 'offline' as const }),
          services,
          ...(primary && { primary }),
        };
      }),
      {
        before: replaced,
        dormant: running?.dormant,
        blueprints,
        rehearsals,
        intended: running ? intendedChanges(changedBalancers(running, content, nodes.places())) : [],
        tasks: plannedTasks(running, content, this.#deps.taskRuns),
        changed: () =>
          touchedServices(next.map(({ place }) => [manifests.at(place, from), compiler.compile(place)])),
      },
    );
    const hosts = nodes
      .places()
      .map((place) => ({ ...place, lacksSystemd: nodes.facts(place.name)['supervisor'] === 'process' }));
    const proxied = hosts.filter(({ name }) => nodes.facts(name)['proxyFile'] !== undefined);
    const [was, now] = [old && before && { ...old, text: before.spec }, { spec, blueprints, text }];
    const [shownOld, shown] = seesPlainSecrets(actor)
      ? [was, now]
      : [was && (await withoutPlainSecrets(was)), await withoutPlainSecrets(now, was)];
    const ports = [
      ...(await this.#deps.portChanges.describe(running, content)),
      ...adminAccessChanges(running, content),
    ];
    return {
      basedOn: latest,
      against: this.#describe(compared),
      blueprints: blueprintChanges(old, { spec, blueprints }),
      changes: [
        ...diffSpecs(shownOld?.spec, shown.spec),
        ...diffImages(before?.images, pins.images).filter(({ after }) => after !== unknownDigest),
      ],
      text: unifiedDiff(
        shownOld?.text ?? '',
        shown.text,
        compared === 0 ? 'nothing' : `revision ${compared}`,
        input.file,
      ),
      nodes: this.#addressed(planned),
      ...(places.placement && { placement: places.views }),
      rollout,
      ...(creation.missing && { create: creation.missing }),
      secrets: forSecrets.secrets,
      ...(losses.length === 0 ? {} : { losses }),
      ...(ports.length > 0 && { ports }),
      ...(isPreview && { unchecked: uncheckedIn(input, pins) }),
      warnings: [
        ...warnings,
        ...creation.warnings,
        ...pins.warnings,
        ...places.warnings,
        ...ownership.warnings,
        ...forSecrets.warnings,
        ...settingsWarnings(spec, owned),
        ...removedDatabaseWarnings(running, content),
        ...versionWarnings(servers, Date.now()),
        ...realmWarnings(servers),
        ...idleRestoreWarnings(running, content, () => nodes.views()),
        ...backupProxyWarnings(content, proxied, changed),
        ...unknownServiceWarnings(spec, blueprints),
        ...sharedUserWarnings(content.spec, blueprints, nodes.places()),
        ...ruleBypasses(balancersOf(content, nodes.places())).map(({ text }) => text),
        ...adminAccessWarnings(content).map(({ text }) => text),
        ...(await callWarnings(content, hosts, changed)),
        ...networkWarnings(content, running, nodes, subset?.services),
        ...Object.keys(spec.rollout?.rehearsal?.paths ?? {})
          .filter((name) => !Object.hasOwn(spec.services, name))
          .map((name) => `rollout.rehearsal.paths: unknown service "${name}"`),
        ...this.#upgradeWarnings(planned),
        ...this.#drainWarnings(planned),
      ],
    };
  }

  /**
   * What removing a node means for the newest spec.
   * @throws ShoalError `not_found`
   */
  async removalWarnings(name: string): Promise<readonly string[]> {
    const { nodes, manifests, rollouts } = this.#deps;
    const node = { name, site: nodes.view(name).site };
    const { latest } = rollouts.versions;
    return latest === 0
      ? []
      : removalWarnings(asWritten(await manifests.content(latest)).spec, node, nodes.places());
  }

  #addressed(planned: readonly PlanNode[]): PlanNode[] {
    const addresses = new Map(this.#deps.nodes.addressedPlaces().map(({ name, address }) => [name, address]));
    return planned.map((node) => {
      const address = addresses.get(node.node);
      return address === undefined ? node : { ...node, address };
    });
  }

  /** Warnings about nodes that would change but were drained by operators. */
  #drainWarnings(planned: readonly PlanNode[]): string[] {
    const changed = new Set(planned.filter(({ action }) => action !== 'same').map(({ node }) => node));
    const words = drainedWords(this.#deps.drains.all().filter(({ node }) => changed.has(node)));
    return words === undefined ? [] : [words];
  }

  /** A revision, with its outcome if it is the newest. */
  #describe(revision: number): string {
    const { rollouts, latest, lastSuccess } = this.#deps.rollouts.versions;
    const newest = rollouts.at(-1);
    if (newest === undefined) return 'no revision yet';
    return revision === latest ? revisionSummary(newest, lastSuccess) : `revision ${revision}`;
  }

  async #ownership(content: RevisionContent, reach: Reach, actor: Actor): Promise<Omit<Ownership, 'only'>> {
    const { resolver, rollouts, scopes } = this.#deps;
    const { subset } = reach;
    const { owned, warnings } = await resolver.ownership(content, actor.scope, reach);
    // A commit during the plan would count as a part of this change.
    if (subset && subset.revision !== rollouts.versions.wanted) return { owned: subset.services, warnings };
    await scopes.checkOwned(asWritten(content), owned, actor);
    return { owned, warnings };
  }

  #upgradeWarnings(planned: readonly PlanNode[]): string[] {
    const { nodes } = this.#deps;
    return (['agent', 'controller'] as const).flatMap((side) => {
      const names = planned
        .filter(({ node, action }) => action !== 'same' && nodes.connection(node)?.needsUpgrade === side)
        .map(({ node }) => node);
      return names.length === 0
        ? []
        : `This change doesn't reach ${listed(names, 5)} until the ${side} is upgraded. Run: shoal upgrade`;
    });
  }

  /** `owned`: the services that change. Nodes keep the others as they are, whatever the spec says about those. */
  #nextManifests(compiler: SpecCompiler, owned: readonly string[]): NodeChange[] {
    const { nodes } = this.#deps;
    const [old, changed] = [1, 2];
    const sources = Object.fromEntries(owned.map((name) => [name, changed]));
    return nodes.places().map((place) => {
      const whole = compiler.compile(place);
      if (ShoalError.is(whole)) throw whole;
      const desired = desiredManifest(place, this.#deps);
      const present = ShoalError.is(desired) ? undefined : desired;
      const runningHash = nodes.measured(place.name)?.runningHash ?? '';
      const next = present
        ? (mixManifests((source) => (source === old ? present : whole), old, sources) as CompiledManifest)
        : whole;
      const isTouched = touchedServices([[present, next]]).size > 0;
      return { place, present, next, runningHash: isTouched ? runningHash : next.hash };
    });
  }

  async #planNode(
    { place, present, next, runningHash }: NodeChange,
    onNodes: boolean,
    creation: Creation,
    spec: Spec,
  ): Promise<PlanNode> {
    const { nodes } = this.#deps;
    const measured = nodes.measured(place.name);
    const change = planNode(place.name, present, next, runningHash);
    if (change.action === 'same') return change;
    const failures = [...(measured?.failed ? [measured.failed] : []), ...this.#failedNow(place)];
    const planned = { ...change, ...knownRefusal(failures, next.hash) };
    nodes.offers.check(next);
    if (!onNodes) return planned;
    return this.#dryRun(planned, next, creation, spec);
  }

  /** The node's failure in the newest rollout; empty: none. The newest revision must be prepared. */
  #failedNow(place: NodePlace): { hash: string; failure: FailureView }[] {
    const { manifests, rollouts } = this.#deps;
    const newest = rollouts.current.at(-1);
    const failure = newest?.nodes.find(({ node }) => node === place.name)?.failure;
    if (newest === undefined || failure === undefined || failure === null) return [];
    const offered = manifests.at(place, newest.revision);
    return offered === undefined || ShoalError.is(offered) ? [] : [{ hash: offered.hash, failure }];
  }

  async #dryRun(
    planned: PlanNode,
    next: CompiledManifest,
    creation: Creation,
    spec: Spec,
  ): Promise<PlanNode> {
    const { nodes, manifests, certificateDelivery } = this.#deps;
    try {
      const session = nodes.session(planned.node);
      session.ask.checkVersion();
      const request = {
        manifest: manifests.sign(next),
        secrets: nodes.offers.sealed(session, next.manifest, creation.secrets),
      };
      const differences = await certificateDelivery.dryRun(
        session,
        { manifest: next.manifest, spec },
        (supply) => session.ask.check({ ...request, supply }),
        creation.certificates,
      );
      return {
        ...planned,
        differences: differences.map(({ action, ...found }) => ({ ...found, ...(action && { action }) })),
      };
    } catch (error) {
      const known = ShoalError.from(error);
      return { ...planned, note: known.code === 'unavailable' ? 'not connected' : known.message };
    }
  }
}

/** What a preview of this spec can't know. */
function uncheckedIn({ secretFiles = [] }: SpecAttachments, { images }: Pins): string[] {
  return [
    ...(images === undefined ? [] : ['whether images exist, and whether their tags have moved']),
    ...(secretFiles.length === 0
      ? []
      : ['whether encrypted files are valid, and which of their values have changed']),
  ];
}
