import {
  listed,
  messageOf,
  type OperationInput,
  type OperationOutput,
  originalNameOf,
  parseSpecAsync,
  presentNameOf,
  runsOn,
  ShoalError,
  type Spec,
} from '@shoal/common';
import { ReleaseHistory, type ReleaseHistoryDeps } from '../../changes/releases/release-history.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { waitHint } from '../../fleet/rollout/requests.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';

export interface ServicePurgeDeps extends ReleaseHistoryDeps {
  readonly nodes: Nodes;
  readonly rollouts: Pick<Rollouts, 'versions' | 'running' | 'view'>;
}

/** Asks nodes what a removed service left, and has them delete it. Both throw ShoalError `service-purge-blocked`. */
export class ServicePurge {
  readonly #deps: ServicePurgeDeps;

  constructor(deps: ServicePurgeDeps) {
    this.#deps = deps;
  }

  async list({
    name,
    nodes: given,
  }: OperationInput<'service.leftovers'>): Promise<OperationOutput<'service.leftovers'>> {
    const { nodes } = this.#deps;
    const chosen = [...new Set(given ?? nodes.views().map((node) => node.name))];
    const original = await this.#removed(name, chosen);
    const ask = async (node: string) => {
      try {
        return { node, leftovers: await nodes.ask(node).leftovers(original) };
      } catch (thrown) {
        return { node, leftovers: [], problem: messageOf(thrown) };
      }
    };
    const answers = await Promise.all(chosen.map(ask));
    return { nodes: answers.filter(({ leftovers, problem }) => leftovers.length > 0 || problem) };
  }

  async purge({
    name,
    node,
    leftovers,
  }: OperationInput<'service.purge'>): Promise<OperationOutput<'service.purge'>> {
    const original = await this.#removed(name, [node]);
    await this.#deps.nodes.ask(node).purge(original, leftovers);
    return { deleted: leftovers };
  }

  /** Checks that these nodes no longer have the service under any name. Returns its original one, which they know. */
  async #removed(name: string, chosen: readonly string[]): Promise<string> {
    const { manifests, rollouts } = this.#deps;
    const specs = [manifests.spec(rollouts.versions.wanted), rollouts.versions.goodContent?.spec].flatMap(
      (spec) => spec ?? [],
    );
    const last =
      specs.find(({ services }) => Object.hasOwn(services, name)) ?? (await this.#lastSpecWith(name));
    const original = last ? originalNameOf(last, name) : name;
    const names = new Set([name, ...specs.flatMap((spec) => presentNameOf(spec, original) ?? [])]);
    for (const one of names) await this.#checkRemoved(one, chosen, name);
    return original;
  }

  async #lastSpecWith(name: string): Promise<Spec | undefined> {
    const history = new ReleaseHistory(this.#deps);
    const [removal] = (await history.page(name, 1)).found;
    for (const revision of removal ? [removal.revision, removal.from] : []) {
      const record = await history.record(revision);
      const spec = record && (await parseSpecAsync(record.spec, record.file));
      if (spec && Object.hasOwn(spec.services, name)) return spec;
    }
    return undefined;
  }

  /** `asked`: the name in the request. */
  async #checkRemoved(name: string, chosen: readonly string[], asked: string): Promise<void> {
    const { nodes, rollouts } = this.#deps;
    const views = chosen.map((node) => nodes.view(node));
    // A rollback would start the service again, without its data.
    const busy = rollouts.running.find((one) => one.services.includes(name));
    if (busy !== undefined)
      throw new ShoalError('service-purge-blocked', `Revision ${busy.revision} is being rolled out`, {
        hint: waitHint(busy),
      });
    const versions = (await rollouts.versions.contentsWith(name)).flatMap(
      ({ spec }) => spec.services[name] ?? [],
    );
    const users = views.filter((node) => versions.some((one) => runsOn(one, node))).map((node) => node.name);
    if (users.length > 0 && name !== asked)
      throw new ShoalError(
        'service-purge-blocked',
        `The data of ${asked} belongs to ${name} now, on ${listed(users, 5)}`,
        {
          hint: 'A renamed service keeps its files, so the old name has left none.',
        },
      );
    if (users.length > 0)
      throw new ShoalError('service-purge-blocked', `The spec still has ${name} on ${listed(users, 5)}`, {
        hint: 'Remove it from the spec first, or name the nodes that no longer run it.',
      });
  }
}
