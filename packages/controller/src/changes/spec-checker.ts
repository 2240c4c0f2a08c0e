import {
  type BlueprintSet,
  checkFeatures,
  checkPorts,
  checkSpec,
  featuresOf,
  formatProblem,
  namedNodes,
  parseYaml,
  presentNames,
  renamedSince,
  renameNodes,
  ShoalError,
  type Spec,
  type SpecSurroundings,
  specValidator,
  validate,
  type YamlDocument,
} from '@shoal/common';
import type { LicenseKeeper } from '../license/license-keeper.js';
import type { Manifests, RevisionContent } from '../manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Rollouts } from '../rollout/rollouts.js';
import type { Vault } from '../vault/vault.js';

/** Longest spec, in bytes: a revision is stored as one value. */
const longestSpec = 900_000;

/** The YAML of a spec, and the name of its file for messages. */
export interface SpecText {
  readonly spec: string;
  readonly file: string;
}

/** A spec without problems. */
export interface CheckedSpec {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
  readonly warnings: readonly string[];
}

export interface SpecCheckerComponents {
  readonly clusterName: string;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly nodes: Pick<Nodes, 'has' | 'places' | 'addressedPlaces' | 'certificates'>;
  readonly rollouts: Pick<Rollouts, 'head'>;
  readonly vault: Pick<Vault, 'names'>;
  readonly license: Pick<LicenseKeeper, 'name' | 'effective'>;
  /** The blueprints that specs can use now. */
  readonly blueprints: () => Promise<BlueprintSet>;
}

/** Checks specs against the cluster: its blueprints, nodes, secrets and license. */
export class SpecChecker {
  readonly #parts: SpecCheckerComponents;

  constructor(parts: SpecCheckerComponents) {
    this.#parts = parts;
  }

  /**
   * Parses and checks a spec.
   * @throws ShoalError `invalid_input` with all problems, `resource_exhausted` for an unlicensed feature
   */
  async check({ spec: text, file }: SpecText): Promise<CheckedSpec> {
    const { clusterName, nodes } = this.#parts;
    if (Buffer.byteLength(text) > longestSpec) {
      throw new ShoalError('spec-too-large', `${file}: a spec can have at most ${longestSpec} bytes`);
    }
    const document = parseYaml(text, file);
    const spec = validate(document, specValidator);
    if (spec.cluster !== clusterName) {
      const message = `cluster: this is cluster "${clusterName}", but the spec is for "${spec.cluster}"`;
      const problem = { message, path: '/cluster', position: document.positionOf(['cluster']) };
      throw new ShoalError('spec-other-cluster', formatProblem(problem), { problems: [problem] });
    }
    const blueprints = await this.#parts.blueprints();
    checkSpec(spec, blueprints, this.#surroundings(), document);
    await checkPorts(spec, blueprints, nodes.addressedPlaces(), document);
    await this.#checkFeatures({ spec, blueprints }, document);
    return { spec, blueprints, warnings: document.oddTexts().map(formatProblem) };
  }

  /**
   * Checks whether an earlier revision fits the current nodes, secrets and license.
   * @throws ShoalError like `check`
   */
  async checkStored(content: RevisionContent, { spec: text, file }: SpecText): Promise<void> {
    const document = parseYaml(text, file);
    checkSpec(content.spec, content.blueprints, this.#surroundings(), document);
    await this.#checkFeatures(content, document);
  }

  /** The text of a revision with the names that its nodes have now. */
  withPresentNames(text: string, revision: number): string {
    return renameNodes(text, renamedSince(this.#parts.nodes.places(), revision));
  }

  /** Runs the part of `check` again that depends on the nodes, if a spec names one that is gone by now. */
  checkNodes({ spec, blueprints }: Omit<CheckedSpec, 'warnings'>, { spec: text, file }: SpecText): void {
    if ([...namedNodes(spec)].every((name) => this.#parts.nodes.has(name))) return;
    checkSpec(spec, blueprints, this.#surroundings(), parseYaml(text, file));
  }

  /** Features used by the running or the newest revision stay allowed. */
  async #checkFeatures(
    wanted: Pick<RevisionContent, 'spec' | 'blueprints'>,
    document: YamlDocument,
  ): Promise<void> {
    const { license, manifests, rollouts } = this.#parts;
    const { latest, active } = rollouts.head;
    const used: string[] = [];
    for (const revision of new Set([latest, active].filter((number) => number > 0))) {
      const { spec, blueprints } = await manifests.content(revision);
      used.push(...featuresOf(spec, blueprints));
    }
    const licensed = { name: license.name, features: license.effective.limits.features };
    checkFeatures(wanted, licensed, used, document);
  }

  #surroundings(): SpecSurroundings {
    const { nodes, vault } = this.#parts;
    const secrets = {
      names: vault.names(),
      howToSet: (name: string) => `set it first: shoal secret set ${name}`,
    };
    const places = nodes.places();
    return {
      nodes: places,
      removed: nodes.certificates.removedNames(),
      renamed: presentNames(places),
      secrets,
    };
  }
}
