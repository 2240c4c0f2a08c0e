import {
  type BlueprintKind,
  dataDirectory,
  formatProblem,
  kindOf,
  kindOfService,
  listed,
  type ManifestService,
  originalNameIn,
  originalNameOf,
  type Problem,
  parseSpecAsync,
  presentNameOf,
  problemsError,
  renamesBetween,
  type Scope,
  ShoalError,
  type SpecContent,
  scopeListHas,
  type YamlDocument,
} from '@shoal/common';
import type { DrainRequests } from '../../fleet/nodes/drain-requests.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { hasData } from '../../observe/watch/after-end.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { entryAt } from '../../records/manifests/mixed-manifests.js';
import type { RevisionRecord } from '../../records/manifests/revisions.js';
import { findReplacements, type Replacement } from './find-replacements.js';

export interface ReplacementsDeps {
  readonly nodes: Pick<Nodes, 'places' | 'ask'>;
  readonly drains: Pick<DrainRequests, 'all'>;
  readonly manifests: Pick<Manifests, 'compiler'>;
  /** See `ReleaseHistory`. */
  readonly history: {
    page(service: string, limit: number): Promise<{ found: Header[] }>;
    record(revision: number): Promise<RevisionRecord | undefined>;
  };
}

/** How many of a service's rollouts are searched for its last success. */
const mostRollouts = 20;

/** These keep state on their nodes, but none that users would miss. */
const kindsWithoutData: readonly BlueprintKind[] = ['floating-address', 'dns-updater', 'ban-enforcer'];

/** Refuses a spec in which a service with data seems to have a new name, and would start empty under it. */
export class Replacements {
  readonly #deps: ReplacementsDeps;

  constructor(deps: ReplacementsDeps) {
    this.#deps = deps;
  }

  /**
   * Returns warnings about those that the spec asks for. `running`: the contents that run or are being rolled out.
   * @throws ShoalError `service-replaced`, `service-rename-blocked`
   */
  async check(
    after: SpecContent,
    running: readonly RevisionContent[],
    document: YamlDocument,
    scope: Scope | undefined,
  ): Promise<string[]> {
    const places = this.#deps.nodes.places();
    const [refused, asked] = [new Map<string, Problem>(), new Map<string, Problem>()];
    for (const before of running) {
      for (const { old, next } of findReplacements(before, after, running, places)) {
        // The scope's own refusal follows, and reveals nothing.
        if (
          !scopeListHas(scope?.services, old) ||
          (old !== next && (await this.#isUndo({ old, next }, after.spec)))
        )
          continue;
        const where = await this.#whereDataIs(old, before);
        if (where === undefined) continue;
        const isAsked = after.spec.services[next]?.startsEmpty === true;
        const original = originalNameOf(before.spec, old);
        const advice = isAsked
          ? `To delete it: shoal service purge ${original}`
          : `For a rename that keeps it, give ${next} "originalName: ${original}". For a new service, give it "startsEmpty: true"`;
        (isAsked ? asked : refused).set(`${old} ${next}`, {
          message: `services.${next}: it replaces ${old}, and ${isAsked ? 'starts' : 'would start'} empty. The data of ${old} stays ${where}. ${advice}`,
          path: `/services/${next}`,
          position: document.positionOf(['services', next], 'key'),
        });
      }
    }
    if (refused.size > 0) throw problemsError([...refused.values()], 'service-replaced');
    return [...[...asked.values()].map(formatProblem), ...this.#checkRenames(after, running.at(-1))];
  }

  /** Returns a line for each rename. A drain names a service, so the renamed one would get requests again. */
  #checkRenames({ spec }: SpecContent, before: RevisionContent | undefined): string[] {
    return [...renamesBetween(before?.spec ?? spec, spec)].map(([old, next]) => {
      const node = this.#deps.drains.all().find(({ services }) => services.includes(old))?.node;
      if (node === undefined)
        return `It renames ${old} to ${next}, which keeps its data, release and backups`;
      throw new ShoalError(
        'service-rename-blocked',
        `${old} can't be renamed while it is drained on ${node}`,
        {
          hint: `Undrain it first: shoal node undrain ${node} --service ${old}`,
        },
      );
    });
  }

  /** Whether the last change of both was the opposite replacement, so that `next` returns to its own data. */
  async #isUndo({ old, next }: Replacement, after: SpecContent['spec']): Promise<boolean> {
    const { history } = this.#deps;
    const lastSuccess = async (name: string): Promise<Header | undefined> =>
      (await history.page(name, mostRollouts)).found.find(({ status }) => status === 'succeeded');
    const change = await lastSuccess(next);
    if (change === undefined || change.revision !== (await lastSuccess(old))?.revision) return false;
    // It may have been a rename instead, which leaves no data under the other name.
    const record = await history.record(change.from);
    const earlier = record && (await parseSpecAsync(record.spec, record.file));
    return earlier !== undefined && presentNameOf(earlier, originalNameOf(after, next)) === next;
  }

  /** Such as `on n1, in /var/lib/shoal-data/shop`. Undefined: it has no data. */
  async #whereDataIs(name: string, content: RevisionContent): Promise<string | undefined> {
    const { nodes, manifests } = this.#deps;
    const blueprint = content.blueprints.get(content.spec.services[name]?.blueprint ?? '');
    if (kindsWithoutData.includes(kindOf(blueprint))) return undefined;
    const compiler = manifests.compiler(content);
    const found = await Promise.all(
      nodes.places().map(async (place) => {
        const service = entryAt(compiler.compile(place), name);
        const directory = service && (await this.#dataOn(place.name, service));
        return directory === undefined ? [] : { node: place.name, directory };
      }),
    );
    const holders = found.flat();
    if (holders[0] === undefined) return undefined;
    const { directory } = holders[0];
    const names = holders.map(({ node }) => node);
    return `on ${listed(names, 5)}${directory && `, in ${directory}`}`;
  }

  /** The directory with a service's data; empty: it isn't known. Undefined: it has no data there. */
  async #dataOn(node: string, service: ManifestService): Promise<string | undefined> {
    const [name, { params, variables }] = [originalNameIn(service), service];
    const home = variables['home']?.replaceAll('{{ service.name }}', name) ?? '';
    const directory = home.includes('{') ? '' : home;
    if (kindOfService(service) !== 'application') return hasData(service) ? directory : undefined;
    if ([params['dataPaths'] ?? []].flat().length > 0 && !params['dataOf']) return dataDirectory(name);
    // Each application has a home directory, but few write to it. In doubt, this one has.
    try {
      const answer = await this.#deps.nodes.ask(node).request('findData', { directories: [directory] });
      return answer.directory === '' && answer.error === '' ? undefined : directory;
    } catch {
      return directory;
    }
  }
}
