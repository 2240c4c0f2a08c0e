import {
  type AdoptionPlan,
  type ApplyResult,
  contentHash,
  editYaml,
  type FoundProgram,
  listed,
  type OperationInput,
  ShoalError,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { ServiceEdits } from '../../changes/edits/service-edits.js';
import type { SpecChanges } from '../../changes/spec-changes.js';
import type { SpecPlanner } from '../../changes/spec-planner.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { unifiedDiff } from '../../records/manifests/unified-diff.js';
import type { Secrets } from '../../records/vault/secrets.js';
import type { Vault } from '../../records/vault/vault.js';
import { type Proposal, propose } from './propose.js';

export interface AdoptionsDeps {
  readonly clusterName: string;
  readonly nodes: Pick<Nodes, 'view' | 'ask'>;
  readonly serviceEdits: Pick<ServiceEdits, 'snapshot'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly planner: Pick<SpecPlanner, 'plan'>;
  readonly specChanges: Pick<SpecChanges, 'apply'>;
  readonly vault: Pick<Vault, 'holds'>;
  readonly secrets: Pick<Secrets, 'set'>;
}

type Request = OperationInput<'adoption.plan'>;

const file = 'cluster.yaml';

/** Proposes and commits specs for programs that already run on a node. It keeps no state of its own. */
export class Adoptions {
  readonly #deps: AdoptionsDeps;

  constructor(deps: AdoptionsDeps) {
    this.#deps = deps;
  }

  /**
   * Reads the node and tries the proposal there, without changing anything.
   * @throws ShoalError `not_found`, `unavailable`, `failed_precondition`
   */
  async plan(request: Request, actor: Actor): Promise<AdoptionPlan> {
    return (await this.#prepare(request, actor)).plan;
  }

  /**
   * Stores the secrets of a plan and commits its spec.
   * @throws ShoalError like `plan`; `conflict` if the plan is no longer the same
   */
  async apply(request: OperationInput<'adoption.apply'>, actor: Actor): Promise<ApplyResult> {
    const { plan, secrets, editOf } = await this.#prepare(request, actor);
    const { node, spec, basedOn, programs } = plan;
    if (plan.specHash !== request.specHash) {
      throw new ShoalError(
        'adoption-outdated',
        `The configuration on ${node} or the spec changed since the proposal`,
        {
          hint: 'Nothing was changed. Start the adoption again, and review the new proposal.',
        },
      );
    }
    for (const [name, value] of Object.entries(secrets)) await this.#deps.secrets.set(name, value, actor);
    if (request.secretsOnly || programs.length === 0) return { revision: basedOn, changed: false };
    const reason =
      request.reason ||
      `adopts ${listed(
        programs.map(({ program }) => program),
        5,
      )} on ${node}`;
    // The whole spec would undo what another service's failed release has left.
    const edit = editOf > 0 && { editOf };
    return this.#deps.specChanges.apply({ spec, file, reason, basedOn, ...edit, confirmed: true }, actor);
  }

  async #prepare(
    request: Request,
    actor: Actor,
  ): Promise<{ plan: AdoptionPlan; secrets: Proposal['secrets']; editOf: number }> {
    const { nodes, rollouts, serviceEdits, vault, clusterName } = this.#deps;
    const node = nodes.view(request.node);
    const { adoptable, warnings } = select(await nodes.ask(node.name).findPrograms(), request);
    const basedOn = rollouts.versions.latest;
    const { revision: editOf, text } = await serviceEdits.snapshot();
    const before = editOf === 0 ? '' : text;
    const base = before || editYaml('', { cluster: clusterName, services: {} });
    const { spec, programs, secrets } = await propose(base, adoptable, { node, vault });
    const tried =
      programs.length === 0
        ? { differences: [], warnings: [] }
        : await this.#dryRun({ spec, secrets }, node.name, actor);
    const plan = {
      node: node.name,
      programs,
      basedOn,
      spec,
      specHash: contentHash(spec),
      text: unifiedDiff(before, spec, editOf === 0 ? 'nothing' : `revision ${editOf}`, 'proposal'),
      differences: tried.differences,
      warnings: [...warnings, ...tried.warnings],
    };
    return { plan, secrets, editOf };
  }

  async #dryRun(
    { spec, secrets }: Pick<Proposal, 'spec' | 'secrets'>,
    name: string,
    actor: Actor,
  ): Promise<Pick<AdoptionPlan, 'differences' | 'warnings'>> {
    const { nodes } = await this.#deps.planner.plan(
      { spec, file, newSecrets: secrets, onNodes: true, nodes: [name] },
      actor,
    );
    const { differences = [], note = '' } = nodes.find(({ node }) => node === name) ?? {};
    const problems = [
      note,
      ...differences.map(({ service, problem }) => problem && `${service}: ${problem}`),
    ].filter(Boolean);
    if (problems.length > 0) {
      throw new ShoalError('adoption-refused', `${name} would refuse the spec. ${problems.join('\n')}`, {
        hint: `Nothing was changed. If a service with "nodes: all" is in the way, list its nodes without ${name}, apply that, and adopt again.`,
      });
    }
    const others = nodes
      .filter(({ node, action }) => node !== name && action !== 'same')
      .map(({ node }) => node);
    return {
      differences: differences.map(({ service, step, difference }) => `${service}/${step}: ${difference}`),
      warnings:
        others.length === 0
          ? []
          : [
              `The rollout also changes ${listed(others, 5)}, where the newest spec, blueprints or secrets aren't applied yet.`,
            ],
    };
  }
}

/** Chooses what to adopt, and explains the rest. Throws if nothing runs, or problems leave nothing to adopt. */
function select(
  all: readonly FoundProgram[],
  { node, program }: Request,
): { adoptable: FoundProgram[]; warnings: string[] } {
  const found = all.filter((one) => one.program === (program ?? one.program));
  if (found.length === 0) {
    throw new ShoalError(
      'adoption-nothing-found',
      `No ${program ?? 'nginx, HAProxy or KrakenD'} is running on ${node}`,
      {
        hint: "Start its systemd unit first. Programs in containers can't be adopted.",
      },
    );
  }
  const free = found.filter(({ service }) => service === undefined);
  const adoptable = free.filter(({ problem }) => problem === '');
  const problems = free.flatMap((one) =>
    one.problem === '' ? [] : [`${one.program} on ${node} can't be adopted. ${one.problem}`],
  );
  if (adoptable.length === 0 && problems.length > 0) {
    throw new ShoalError('adoption-impossible', problems.join('\n'), {
      hint: 'Nothing was changed. Correct this on the host, and adopt again.',
    });
  }
  return { adoptable, warnings: [...problems, ...adoptable.flatMap(({ warnings }) => warnings)] };
}
