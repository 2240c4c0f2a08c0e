import {
  addedDanglingTargets,
  addedPlainSecrets,
  backendPortWarnings,
  budgetFor,
  callsAmong,
  certificateUses,
  checkEmailDomains,
  checkEnforcement,
  checkFeatures,
  checkImmutable,
  checkNewJson,
  checkPorts,
  checkSpec,
  checkUnits,
  completeSpec,
  type EditedSpec,
  ephemeralProblems,
  featuresOf,
  formatProblem,
  type HiddenNames,
  labelWarnings,
  localDataProblems,
  type NodePlace,
  type NodeWithAddress,
  namedNodes,
  noticeText,
  type Problem,
  parseSpecYaml,
  presentNames,
  problemsError,
  renamedSince,
  renameNodes,
  runBlueprintChecks,
  runsOn,
  ShoalError,
  type Spec,
  type SpecContext,
  serviceGraph,
  sha256,
  sharedCertificateWarnings,
  siteLossWarnings,
  swallowedKeyWarnings,
  type YamlDocument,
} from '@shoal/common';
import { lacksFirewall } from '../fleet/firewall/host-ability.js';
import { checkNewServices } from '../fleet/license/growth.js';
import type { GrowthGate } from '../fleet/license/growth-gate.js';
import type { LicenseKeeper } from '../fleet/license/license-keeper.js';
import type { Nodes } from '../fleet/nodes/nodes.js';
import { entryOf } from '../fleet/nodes/service-targets.js';
import { faultNotices } from '../records/blueprints/known-faults.js';
import type { CertificateStore } from '../records/certificates/certificate-store.js';
import { asWritten, type RevisionContent } from '../records/manifests/manifests.js';
import { namedAsIn } from '../records/manifests/renamed-content.js';
import type { Revisions } from '../records/manifests/revisions.js';
import type { Vault } from '../records/vault/vault.js';
import type { OpenedAttachments } from './attachments.js';
import type { SpecWithBlueprints } from './blueprint-changes.js';
import { checkMovedDatabases } from './databases/moved-databases.js';
import { faultyPins } from './faulty-pins.js';
import { pendingUpdates } from './pending-updates.js';
import { portChanges } from './port-changes.js';
import type { Replacements } from './renames/replacements.js';
import {
  type CheckedSpec,
  type CheckRequest,
  SpecReader,
  type SpecReaderDeps,
  type SpecText,
} from './spec-reader.js';

/** How many revisions back a text still counts as a rollback. */
const mostRevisions = 200;

export interface SpecCheckerDeps extends SpecReaderDeps {
  readonly clusterName: string;
  readonly revisions: Pick<Revisions, 'list'>;
  readonly nodes: Pick<Nodes, 'has' | 'places' | 'addressedPlaces' | 'certificates' | 'facts'>;
  readonly vault: Pick<Vault, 'names'>;
  readonly certificateStore: Pick<CertificateStore, 'list' | 'get'>;
  readonly replacements: Pick<Replacements, 'check'>;
  readonly now: () => number;
  readonly license: Pick<LicenseKeeper, 'name' | 'effective'>;
  readonly growth: Pick<GrowthGate, 'limits' | 'fleet'>;
  readonly releasedHashes: () => Promise<ReadonlySet<string>>;
}

/** Checks specs against the cluster: its blueprints, nodes, secrets, certificates and license. */
export class SpecChecker {
  readonly #deps: SpecCheckerDeps;
  readonly #reader: SpecReader;

  constructor(deps: SpecCheckerDeps) {
    this.#deps = deps;
    this.#reader = new SpecReader(deps);
  }

  /** The name that specs must have in `cluster`. */
  get clusterName(): string {
    return this.#deps.clusterName;
  }

  /**
   * Parses and checks a spec. `hidden`: what its problems must not reveal.
   * @throws ShoalError `invalid_input` with all problems, `resource_exhausted` for an unlicensed feature or site
   */
  async check(
    { spec: text, file, ...request }: SpecText & CheckRequest,
    hidden?: HiddenNames,
    attached?: OpenedAttachments,
  ): Promise<CheckedSpec> {
    const { clusterName, nodes } = this.#deps;
    const { spec, blueprints, document, ...completed } = await this.#reader.read(
      { spec: text, file },
      request,
      attached,
    );
    if (spec.cluster !== clusterName) {
      const message = `cluster: this is cluster "${clusterName}", but the spec is for "${spec.cluster}"`;
      const problem = { message, path: '/cluster', position: document.positionOf(['cluster']) };
      throw new ShoalError('spec-other-cluster', formatProblem(problem), { problems: [problem] });
    }
    const unrenamed = await this.#reader.running();
    const running = unrenamed.map((content) => namedAsIn(content, spec));
    checkNewJson(
      spec,
      running.map((content) => content.spec),
      document,
    );
    await this.#checkPins({ spec, blueprints }, running, document);
    let warnings: readonly Problem[];
    try {
      warnings = checkSpec(spec, blueprints, this.#context(running, hidden, attached), document);
    } catch (thrown) {
      throw await this.#withBlueprintHint(ShoalError.from(thrown), { spec, blueprints });
    }
    const replaced = await this.#deps.replacements.check(
      { spec, blueprints },
      unrenamed,
      document,
      request.scope,
    );
    await this.#checkPlainSecrets({ spec, blueprints }, running, document, text);
    const written = running.map(asWritten);
    const split = localDataProblems({ spec, blueprints }, written, nodes.places(), document);
    await this.#refuseUnlessRollback(split, text);
    const dangling = addedDanglingTargets({ spec, blueprints }, written, document);
    await this.#refuseUnlessRollback(dangling, text);
    this.#checkEphemeral({ spec, blueprints }, document);
    await runBlueprintChecks(spec, blueprints, nodes.places(), document);
    checkEmailDomains({ spec, blueprints }, running, document);
    const withSystemd = nodes.places().filter(({ name }) => nodes.facts(name)['supervisor'] === 'systemd');
    await checkUnits({ spec, blueprints }, running, withSystemd, document);
    this.#checkCallers({ spec, blueprints }, document);
    await this.#checkImmutable({ spec, blueprints }, document);
    const { goodContent } = this.#deps.rollouts.versions;
    checkMovedDatabases({ spec, blueprints }, goodContent && namedAsIn(goodContent, spec), document);
    await checkPorts(spec, blueprints, nodes.addressedPlaces(), document);
    const isRunning = (name: string, node: NodePlace): boolean =>
      running.some(({ spec }) => runsOn(entryOf(spec.services, name) ?? { nodes: [] }, node));
    await checkEnforcement({ spec, blueprints }, this.#withoutFirewall(), isRunning, document);
    await this.#checkFeatures({ spec, blueprints }, document);
    this.#checkSites({ spec, blueprints }, document);
    const texts = [...document.oddTexts(), ...warnings].map(formatProblem);
    const faults = faultNotices({ spec, blueprints }).map(noticeText);
    const all = [
      ...texts,
      ...replaced,
      ...completed.warnings,
      ...faults,
      ...swallowedKeyWarnings(spec).map((warning) => warning.text),
      ...backendPortWarnings(spec, blueprints),
      ...labelWarnings(spec, nodes.places()),
      ...sharedCertificateWarnings({ spec, blueprints }),
      ...siteLossWarnings({ spec, blueprints }, nodes.places()),
    ];
    return { spec, blueprints, warnings: all, document, text: completed.text };
  }

  #checkEphemeral(content: SpecWithBlueprints, document: YamlDocument): void {
    const ephemeral = this.#deps.nodes.places().filter(({ isEphemeral }) => isEphemeral);
    const problems = ephemeralProblems(content, ephemeral, document);
    if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
  }

  #withoutFirewall(): NodeWithAddress[] {
    const { nodes } = this.#deps;
    return nodes.addressedPlaces().filter(({ name }) => lacksFirewall(nodes.facts(name)));
  }

  async #checkPins(
    next: SpecWithBlueprints,
    running: readonly RevisionContent[],
    document: YamlDocument,
  ): Promise<void> {
    const { manifests, rollouts, releasedHashes } = this.#deps;
    const specsOf = async (service: string): Promise<Spec[]> => {
      const active = rollouts.versions.goodOf(service);
      return [...running, ...(active === 0 ? [] : [await manifests.content(active)])].map(({ spec }) => spec);
    };
    const problems = await faultyPins(next, { specsOf, released: await releasedHashes() }, document);
    if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
  }

  async #checkPlainSecrets(
    { spec, blueprints }: SpecWithBlueprints,
    running: readonly RevisionContent[],
    document: YamlDocument,
    text: string,
  ): Promise<void> {
    const { manifests, rollouts } = this.#deps;
    // Until a revision has succeeded, changes start from the one that failed.
    const base = rollouts.versions.spec === 0 ? [] : [await manifests.content(rollouts.versions.spec)];
    const held = [...running, ...base].map((content) => asWritten(content).spec);
    await this.#refuseUnlessRollback(addedPlainSecrets(spec, blueprints, held, document), text);
  }

  /** The text of an earlier revision is a rollback, such as a revert in Git. */
  async #refuseUnlessRollback(problems: readonly Problem[], text: string): Promise<void> {
    if (problems.length === 0) return;
    const hashes = (await this.#deps.revisions.list(mostRevisions)).flatMap(({ specHash, sentHash }) => [
      specHash,
      sentHash,
    ]);
    if (!hashes.includes(sha256(text))) throw problemsError(problems, 'spec-invalid');
  }

  /** Forms and the manual describe the newest blueprint, but a service may have an older one. */
  async #withBlueprintHint(error: ShoalError, kept: SpecWithBlueprints): Promise<ShoalError> {
    if (error.reason !== 'spec-invalid') return error;
    const older = pendingUpdates(kept, await this.#deps.blueprints()).find(
      ({ service, isPinned }) =>
        !isPinned && error.problems.some(({ path }) => path?.startsWith(`/services/${service}/`)),
    );
    if (older === undefined) return error;
    const { service, blueprint, from, to } = older;
    return new ShoalError('spec-invalid', error.message, {
      problems: error.problems,
      hint: `${service} keeps ${blueprint}@${from}. For ${to}, first run "shoal blueprint update ${service}", or write "blueprint: ${blueprint}@${to}".`,
    });
  }

  /**
   * For forms: the problems of a spec, or else the ports that differ from the revision `base`. Unlike `check`, it
   * continues after the first kind of problem.
   */
  async preview(
    text: SpecText,
    base: number,
    hidden?: HiddenNames,
    attached?: OpenedAttachments,
  ): Promise<Pick<EditedSpec, 'problems' | 'ports'>> {
    const { manifests, nodes } = this.#deps;
    try {
      const checked = await this.check(text, hidden, attached);
      const before = base === 0 ? undefined : asWritten(await manifests.content(base));
      return { ports: await portChanges(before, checked, nodes.addressedPlaces()) };
    } catch (thrown) {
      const { problems, reason } = ShoalError.from(thrown);
      if (problems.length === 0) throw thrown;
      const hasWrongValues = reason === 'content-invalid' || reason === 'spec-invalid';
      return {
        problems: hasWrongValues ? await this.#withLaterProblems(problems, text, hidden, attached) : problems,
      };
    }
  }

  /** Adds what the checks find at other places, although they expect valid values. */
  async #withLaterProblems(
    first: readonly Problem[],
    { spec: text, file }: SpecText,
    hidden: HiddenNames | undefined,
    attached: OpenedAttachments | undefined,
  ): Promise<Problem[]> {
    const { nodes } = this.#deps;
    const document = await parseSpecYaml(text, file);
    const blueprints = await this.#deps.blueprints();
    const context = this.#context(await this.#reader.running(), hidden, attached);
    const checks = [
      (spec: Spec) => checkSpec(spec, blueprints, context, document),
      (spec: Spec) => runBlueprintChecks(spec, blueprints, nodes.places(), document),
      (spec: Spec) => checkPorts(spec, blueprints, nodes.addressedPlaces(), document),
    ];
    const problems = [...first];
    for (const check of checks) {
      try {
        const budget = budgetFor(document, await this.#reader.expansionLimit());
        await check(completeSpec(document.value as Spec, document, budget));
      } catch (thrown) {
        // A wrong value can make a check fail in other ways, or keep a blueprint's checks from being rendered.
        const isNew = ({ path, missing }: Problem) =>
          !/^\/services\/[^/]+\/blueprint$/.test(path ?? '') &&
          !problems.some((known) => known.path === path && known.missing === missing);
        problems.push(...ShoalError.from(thrown).problems.filter(isNew));
      }
    }
    return problems;
  }

  /**
   * Checks whether an earlier revision fits the current nodes, secrets, certificates and license. `isMixed`: its
   * services come from several revisions, so their ports may collide. `isRequested`: by a person, who can't
   * exceed the license's sites that way.
   * @throws ShoalError like `check`
   */
  async checkStored(
    content: RevisionContent,
    { spec: text, file }: SpecText,
    hidden?: HiddenNames,
    { isMixed = false, isRequested = false }: { isMixed?: boolean; isRequested?: boolean } = {},
  ): Promise<void> {
    const document = await parseSpecYaml(text, file);
    const context = { ...this.#context(await this.#reader.running(), hidden), isStored: true };
    checkSpec(content.spec, content.blueprints, context, document);
    await runBlueprintChecks(content.spec, content.blueprints, this.#deps.nodes.places(), document);
    await this.#checkImmutable(content, document);
    if (isMixed)
      await checkPorts(content.spec, content.blueprints, this.#deps.nodes.addressedPlaces(), document);
    await this.#checkFeatures(content, document);
    if (isRequested) this.#checkSites(asWritten(content), document);
    if (isRequested) this.#checkEphemeral(asWritten(content), document);
  }

  /** The text of a revision with the names that its nodes have now. */
  withPresentNames(text: string, revision: number): Promise<string> {
    return renameNodes(text, renamedSince(this.#deps.nodes.places(), revision));
  }

  /** Runs a part of `check` again, if a spec names a node or a certificate that is gone by now. */
  checkAgain(
    { spec, blueprints, document }: Omit<CheckedSpec, 'warnings' | 'text'>,
    hidden?: HiddenNames,
    attached?: OpenedAttachments,
  ): void {
    const { nodes, certificateStore } = this.#deps;
    const uses = certificateUses(spec, blueprints);
    const hasCertificates = uses.every(({ name }) => certificateStore.get(name) !== undefined);
    if (hasCertificates && [...namedNodes(spec)].every((name) => nodes.has(name))) return;
    checkSpec(spec, blueprints, this.#context([{ spec, blueprints }], hidden, attached), document);
  }

  async #checkImmutable(
    wanted: Pick<RevisionContent, 'spec' | 'blueprints'>,
    document: YamlDocument,
  ): Promise<void> {
    const { rollouts, nodes } = this.#deps;
    const { goodContent } = rollouts.versions;
    if (goodContent) checkImmutable(wanted, namedAsIn(goodContent, wanted.spec), nodes.places(), document);
  }

  /** Features used by the running or the newest revision stay allowed. */
  async #checkFeatures(
    wanted: Pick<RevisionContent, 'spec' | 'blueprints'>,
    document: YamlDocument,
  ): Promise<void> {
    const { license, manifests, rollouts } = this.#deps;
    const { latest, goodRevisions } = rollouts.versions;
    const used: string[] = [];
    for (const revision of new Set([latest, ...goodRevisions].filter((number) => number > 0))) {
      const { spec, blueprints } = await manifests.content(revision);
      used.push(...featuresOf(spec, blueprints));
    }
    const licensed = { name: license.name, features: license.effective.limits.features };
    checkFeatures(wanted, licensed, used, document);
  }

  #checkSites(wanted: SpecWithBlueprints, document: YamlDocument): void {
    const { fleet, limits } = this.#deps.growth;
    checkNewServices(wanted, fleet, limits, document);
  }

  /** A node that has never connected has no facts. It refuses the manifest itself if it must. */
  #checkCallers({ spec, blueprints }: SpecWithBlueprints, document: YamlDocument): void {
    const { nodes } = this.#deps;
    const places = nodes.places().filter(({ name }) => nodes.facts(name)['supervisor'] === 'process');
    if (places.length === 0) return;
    for (const { caller, path } of callsAmong(serviceGraph({ spec, blueprints }).edges())) {
      const place = places.find((one) => runsOn(spec.services[caller] ?? { nodes: [] }, one));
      if (place === undefined) continue;
      const message = `services.${caller}: its local proxy needs systemd, but the agent on ${place.name} has "supervisor: process". Choose another node, or use { address: SERVICE } without a proxy`;
      const position = document.positionOf(['services', caller, ...path]);
      throw problemsError([{ message, position }], 'spec-invalid');
    }
  }

  #context(
    contents: readonly Pick<RevisionContent, 'spec' | 'blueprints'>[],
    hidden: HiddenNames | undefined,
    attached?: OpenedAttachments,
  ): SpecContext {
    const running = contents.flatMap(({ spec, blueprints }) => certificateUses(spec, blueprints));
    const { nodes, vault, certificateStore, now } = this.#deps;
    const given = [...(attached?.secrets.keys() ?? []), ...Object.keys(attached?.newSecrets ?? {})];
    const secrets = {
      names: [...new Set([...vault.names(), ...given])],
      hidden: hidden?.secrets,
      howToSet: (name: string) =>
        `${attached?.secrets.size ? 'add it to a SOPS file, or ' : ''}set it first: shoal secret set ${name}`,
    };
    const places = nodes.places();
    return {
      nodes: places,
      withoutFirewall: this.#withoutFirewall(),
      removed: nodes.certificates.removedNames(),
      renamed: presentNames(places),
      secrets,
      certificates: { known: certificateStore.list(), hidden: hidden?.certificates, now: now(), running },
      runningCreates: contents.flatMap(({ spec }) => spec.create ?? []),
    };
  }
}
