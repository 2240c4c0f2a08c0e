import {
  type BlueprintSet,
  budgetFor,
  completeSpec,
  expandedSize,
  getOrAdd,
  internServices,
  isMapping,
  memoizeByIdentity,
  parseSpecYaml,
  ShoalError,
  type Spec,
  specValidator,
  validate,
  withInheritedDefaults,
  type YamlDocument,
} from '@shoal/common';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { asWritten, type Manifests, type RevisionContent } from '../records/manifests/manifests.js';
import { namedAsIn } from '../records/manifests/renamed-content.js';
import { type OpenedAttachments, withAttached } from './attachments.js';
import { type BlueprintChoice, chooseBlueprints } from './choose-blueprints.js';
import { forceEdits } from './edits/restore-services.js';
import type { EditRequest, MergedEdit } from './edits/service-edits.js';
import { noContent } from './scopes/spec-effect.js';
import type { ReleaseRequest, Releases } from './uploads/releases.js';

/** Longest spec, in bytes: a revision is stored as one value. */
const longestSpec = 900_000;

/** @throws ShoalError `spec-too-large` */
export function checkSpecSize(text: string, file: string): void {
  if (Buffer.byteLength(text) > longestSpec)
    throw new ShoalError('spec-too-large', `${file}: a spec can have at most ${longestSpec} bytes`);
}

/** By the limit of their size. A change is checked for its plan and again for its commit, and the next change starts from it. */
const validSpecs = memoizeByIdentity((_value: object) => new Map<number, Spec>());

/** The same object for documents with the same value. @throws ShoalError `invalid_input` */
function validSpec(document: YamlDocument, limit: number): Spec {
  const known = isMapping(document.value) ? validSpecs(document.value) : new Map<number, Spec>();
  return getOrAdd(known, limit, () => {
    const budget = budgetFor(document, limit);
    return internServices(completeSpec(validate(document, specValidator), document, budget));
  });
}

/** The YAML of a spec, and the name of its file for messages. */
export interface SpecText {
  readonly spec: string;
  readonly file: string;
  /** The parsed text. Default: it is parsed when needed. */
  readonly document?: YamlDocument;
}

export type CheckRequest = ReleaseRequest & Pick<MergedEdit, 'edits'> & Pick<EditRequest, 'updates'>;

/** A spec without problems. */
export interface CheckedSpec {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
  readonly warnings: readonly string[];
  /** The text to store: the author's, with the uploads of its services. */
  readonly text: string;
  readonly document: YamlDocument;
}

export interface SpecReaderDeps {
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly releases: Pick<Releases, 'complete'>;
  /** The blueprints that specs can use now. */
  readonly blueprints: () => Promise<BlueprintSet>;
  readonly isKept: BlueprintChoice['isKept'];
}

/** Parses a spec, chooses its blueprints, and adds its services' uploads. */
export class SpecReader {
  readonly #deps: SpecReaderDeps;

  constructor(deps: SpecReaderDeps) {
    this.#deps = deps;
  }

  /** Doesn't check it against the cluster. @throws ShoalError `invalid_input`, `spec-too-large` */
  async read(
    { spec: text, file }: SpecText,
    request: CheckRequest,
    attached?: OpenedAttachments,
  ): Promise<CheckedSpec> {
    checkSpecSize(text, file);
    const limit = await this.expansionLimit();
    const specOf = (document: YamlDocument): Spec => validSpec(document, limit);
    const sent = await parseSpecYaml(text, file);
    const withEdits = async (
      document: YamlDocument,
      edits: MergedEdit['edits'] = [],
    ): Promise<YamlDocument> =>
      edits.length === 0 ? document : { ...document, ...(await forceEdits(document.text, file, edits)) };
    const selected = await withEdits(sent, request.edits);
    const written = specOf(selected);
    const { subset, updates = [] } = request;
    const base = namedAsIn(subset?.base ?? (await this.#wanted()), written);
    const { blueprints, edits } = chooseBlueprints(withInheritedDefaults(selected.value as Spec).services, {
      base,
      newest: withAttached(await this.#deps.blueprints(), attached),
      ...{ subset, isScoped: request.scope !== undefined, updates, isKept: this.#deps.isKept },
    });
    const edited = await withEdits(selected, edits);
    const spec = edited === selected ? written : specOf(edited);
    const { document, warnings } = await this.#deps.releases.complete(
      { document: edited, spec, blueprints },
      request,
    );
    if (document === sent) return { spec, blueprints, warnings, document, text };
    checkSpecSize(document.text, file);
    return { spec: specOf(document), blueprints, warnings, document, text: document.text };
  }

  /** A spec that version 0.3 accepted without this limit can still be changed. */
  async expansionLimit(): Promise<number> {
    const sizes = (await this.running()).map((content) => expandedSize(asWritten(content).spec));
    return longestSpec * Math.ceil(Math.max(1, ...sizes) / longestSpec);
  }

  async #wanted(): Promise<RevisionContent> {
    const { manifests, rollouts } = this.#deps;
    return rollouts.versions.wanted === 0 ? noContent : manifests.content(rollouts.versions.wanted);
  }

  /** The good versions, and the wanted ones. */
  async running(): Promise<RevisionContent[]> {
    const { goodContent, wanted } = this.#deps.rollouts.versions;
    return wanted === 0 ? [] : [...new Set([goodContent ?? [], await this.#wanted()].flat())];
  }
}
