import {
  dataDirectory,
  formatProblem,
  kindOfService,
  listed,
  type ManifestService,
  type Problem,
  problemsError,
  type Scope,
  scopeListHas,
  type YamlDocument,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { hasData } from '../../observe/watch/after-end.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { entryAt } from '../../records/manifests/mixed-manifests.js';
import type { SpecWithBlueprints } from '../blueprint-changes.js';
import { findReplacements, type Replacement } from './find-replacements.js';

export interface ReplacementsDeps {
  readonly nodes: Pick<Nodes, 'places' | 'ask'>;
  readonly manifests: Pick<Manifests, 'compiler'>;
  /** See `ReleaseHistory`. */
  readonly history: { page(service: string, limit: number): Promise<{ found: Header[] }> };
}

/** How many of a service's rollouts are searched for its last success. */
const mostRollouts = 20;

/** Refuses a spec in which a service with data seems to have a new name, and would start empty under it. */
export class Replacements {
  readonly #deps: ReplacementsDeps;

  constructor(deps: ReplacementsDeps) {
    this.#deps = deps;
  }

  /**
   * Returns warnings about those that the spec asks for. `running`: the contents that run or are being rolled out.
   * @throws ShoalError `service-replaced`
   */
  async check(
    after: SpecWithBlueprints,
    running: readonly RevisionContent[],
    document: YamlDocument,
    scope: Scope | undefined,
  ): Promise<string[]> {
    const places = this.#deps.nodes.places();
    const [refused, asked] = [new Map<string, Problem>(), new Map<string, Problem>()];
    for (const before of running) {
      for (const { old, next } of findReplacements(before, after, running, places)) {
        // The scope's own refusal follows, and reveals nothing.
        if (!scopeListHas(scope?.services, old) || (await this.#isUndo({ old, next }))) continue;
        const where = await this.#whereDataIs(old, before);
        if (where === undefined) continue;
        const isAsked = after.spec.services[next]?.startsEmpty === true;
        const advice = isAsked
          ? `To delete it: shoal service purge ${old}`
          : `To keep using it, keep the name ${old}. For a new service, add "startsEmpty: true" to ${next}`;
        (isAsked ? asked : refused).set(`${old} ${next}`, {
          message: `services.${next}: it replaces ${old}, and ${isAsked ? 'starts' : 'would start'} empty. The data of ${old} stays ${where}. ${advice}`,
          path: `/services/${next}`,
          position: document.positionOf(['services', next], 'key'),
        });
      }
    }
    if (refused.size > 0) throw problemsError([...refused.values()], 'service-replaced');
    return [...asked.values()].map(formatProblem);
  }

  /** Whether the last change of both was the opposite one, so that `next` returns to its own data. */
  async #isUndo({ old, next }: Replacement): Promise<boolean> {
    const { found } = await this.#deps.history.page(next, mostRollouts);
    const removal = found.find(({ status }) => status === 'succeeded');
    const { found: own } = await this.#deps.history.page(old, mostRollouts);
    return (
      removal !== undefined && removal.revision === own.find(({ status }) => status === 'succeeded')?.revision
    );
  }

  /** Such as `on n1, in /var/lib/shoal-data/shop`. Undefined: it has no data. */
  async #whereDataIs(name: string, content: RevisionContent): Promise<string | undefined> {
    const { nodes, manifests } = this.#deps;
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
    const { name, params, variables } = service;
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
