import { randomUUID } from 'node:crypto';
import {
  type ActionDefinition,
  type ActionRunView,
  actionArguments,
  actionTimeoutMs,
  hasRole,
  hasStream,
  type MaintenanceRunView,
  meantOrKnown,
  type NodeView,
  type OperationInput,
  type OperationOutput,
  type ReceivedResponse,
  runsOn,
  type ServiceCommand,
  ShoalError,
  votersOf,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { chooseNode } from '../../fleet/nodes/choose-node.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { unhealthyService } from '../maintenance/conditions.js';
import type { MaintenanceKind, MaintenanceRequest } from '../maintenance/kind.js';
import type { Maintenance } from '../maintenance/maintenance.js';
import { exchangePart, partMs } from './exchange-part.js';

/** The agent drains the one service itself. An unhealthy one is what people restart, so it takes part. */
const kind: MaintenanceKind = {
  name: 'service',
  drains: false,
  ignoresHealth: true,
  verify: ({ services }, { service }) =>
    unhealthyService({ services: services.filter((one) => one.service === service) }),
};

const titles = { restart: 'Restart', reload: 'Reload', stop: 'Stop', start: 'Start' } as const;
/** Longer than the drains and health deadlines of the built-in blueprints, ms. */
const stageMs = 20 * 60_000;
/** Time for the way to the node and back, and for ending an action's command, ms. */
const marginMs = 10_000;

/** An error must fit into the trailers of gRPC, with this many bytes of output as JSON. */
const failureBytes = 4096;

/** The run that does a command on these nodes. */
export function controlRequest(
  service: string,
  command: ServiceCommand,
  nodes: readonly string[],
): MaintenanceRequest {
  const title = `${titles[command]} of ${service}`;
  return { kind: kind.name, title, params: { service, command }, nodes, timeoutMs: stageMs };
}

export interface ServiceControlDeps {
  readonly maintenance: Pick<Maintenance, 'register' | 'start'>;
  readonly nodes: Nodes;
  readonly rollouts: Pick<Rollouts, 'versions'>;
}

/** Restarts services, runs their actions, and shows their files. `reach`: the caller's scope. */
export class ServiceControl {
  readonly #deps: ServiceControlDeps;

  constructor(deps: ServiceControlDeps) {
    this.#deps = deps;
    deps.maintenance.register(kind);
  }

  /** @throws ShoalError `not_found`, `permission_denied`, and like `Maintenance.start` */
  async control(
    input: OperationInput<'service.control'>,
    actor: Actor,
    scope?: ResolvedScope,
  ): Promise<MaintenanceRunView> {
    const { name, command } = input;
    const { nodes } = await this.#find(name, input.nodes ?? [], scope);
    const chosen = input.nodes ?? nodes.map((node) => node.name);
    for (const node of chosen) scope?.checkChange(node, name);
    return this.#deps.maintenance.start(controlRequest(name, command, chosen), actor);
  }

  /** @throws ShoalError `action-...`, `not_found`, `permission_denied` */
  async run(
    input: OperationInput<'service.run'>,
    actor: Actor,
    scope?: ResolvedScope,
  ): Promise<ActionRunView> {
    const { name: service, parameters: values = {}, confirmed = false } = input;
    const { action, withData } = await this.#findAction(input, actor, scope);
    if (hasStream(action) !== (input.stream ?? false)) throw streamMismatch(service, action);
    actionArguments(action, {
      values,
      file: input.file === undefined ? undefined : 'file',
      isConfirmed: confirmed,
    });
    const node = input.node ?? chooseNode(withData, service, action.node);
    const file = input.file === undefined ? {} : { file: Buffer.from(input.file, 'base64') };
    const stream = input.stream ? { stream: randomUUID() } : {};
    const what = `Action ${action.name} of ${service} on ${node}`;
    const agent = this.#deps.nodes.ask(node);
    agent.checkVersion();
    const response = await agent
      .action(
        { service, action: action.name, values, confirmed, ...file, ...stream },
        input.stream ? partMs : actionTimeoutMs(action) + marginMs,
      )
      .catch((cause: unknown) => {
        const message = `${what} may or may not have run: ${ShoalError.from(cause).message}`;
        throw new ShoalError('action-outcome-unknown', message, {
          cause,
          hint: 'Check the service before you repeat it.',
        });
      });
    const result = resultOf(what, node, response);
    if (input.stream || action.previewExitCode !== undefined) return { ...result, ...stream };
    return { ...result, isPreview: action.confirm !== undefined && !confirmed };
  }

  /** Only the node remembers a stream, so it outlasts a restart of the controller. @throws ShoalError like `run` */
  async stream(
    request: OperationInput<'service.stream'>,
    actor: Actor,
    scope?: ResolvedScope,
  ): Promise<OperationOutput<'service.stream'>> {
    const { name: service, action, node, ...part } = request;
    await this.#findAction(request, actor, scope);
    const { progress, end } = await exchangePart(this.#deps.nodes.ask(node), { service, action }, part);
    return progress ?? { result: resultOf(`Action ${action} of ${service} on ${node}`, node, end) };
  }

  /** @throws ShoalError `not_found`, `permission_denied`, `failed_precondition` */
  async files(
    { name, node: given }: OperationInput<'service.files'>,
    scope?: ResolvedScope,
  ): Promise<OperationOutput<'service.files'>> {
    const { nodes } = await this.#find(name, [given ?? []].flat(), scope);
    const node =
      given ??
      chooseNode(
        nodes.filter((one) => scope?.has(one.name, name) ?? true),
        name,
      );
    return { node, files: await this.#deps.nodes.ask(node).serviceFiles(name) };
  }

  /** An action that the caller may run, and the service's nodes except its voters. */
  async #findAction(
    input: ActionName & { readonly node?: string },
    actor: Actor,
    scope: ResolvedScope | undefined,
  ): Promise<{ readonly action: ActionDefinition; readonly withData: readonly NodeView[] }> {
    const { nodes, actions, voters } = await this.#find(input.name, [input.node ?? []].flat(), scope);
    // A switchover on one node changes them all.
    for (const node of nodes) scope?.checkChange(node.name, input.name);
    const withData = nodes.filter(({ name }) => !voters.includes(name));
    return { action: permitted(actions, input, actor), withData };
  }

  /** A service as it was changed last. It must run on the `named` nodes. */
  async #find(
    name: string,
    named: readonly string[],
    scope: ResolvedScope | undefined,
  ): Promise<{
    readonly nodes: readonly NodeView[];
    readonly actions: readonly ActionDefinition[];
    readonly voters: readonly string[];
  }> {
    scope?.check({ service: name });
    for (const node of named) scope?.checkChange(node, name);
    const [content] = await this.#deps.rollouts.versions.contentsWith(name);
    const service = content?.spec.services[name];
    if (service === undefined)
      throw new ShoalError('service-unknown', `There is no service "${name}"`, {
        hint: 'List them: shoal service ls',
      });
    // A node that a rollout takes it from runs it until its turn.
    const runs = (node: NodeView) =>
      runsOn(service, node) || (node.connected && node.services.some((one) => one.service === name));
    const stranger = named.find((node) => !runs(this.#deps.nodes.view(node)));
    if (stranger !== undefined)
      throw new ShoalError('node-service-unknown', `Node "${stranger}" doesn't run the service "${name}"`);
    const nodes = this.#deps.nodes.views().filter(runs);
    const blueprint = content?.blueprints.get(service.blueprint);
    return { nodes, actions: blueprint?.actions ?? [], voters: votersOf(service, blueprint) };
  }
}

type ActionName = Pick<OperationInput<'service.run'>, 'name' | 'action'>;

function resultOf(what: string, node: string, response: ReceivedResponse<'action'>): ActionRunView {
  const { output, durationMs, error, isBusy, isPreview } = response;
  if (isBusy)
    throw new ShoalError('action-in-progress', `${what} didn't start: another action is running there`);
  // The audit log keeps an error's message. The output may have secrets or personal data.
  if (error !== '')
    throw new ShoalError(
      'action-failed',
      `${what} failed: ${error}`,
      output === '' ? {} : { hint: lastLines(output) },
    );
  return { node, output, durationMs, isPreview };
}

function streamMismatch(service: string, action: ActionDefinition): ShoalError {
  if (!hasStream(action))
    return new ShoalError(
      'action-parameter-invalid',
      `Action ${action.name} has no input or output to stream`,
    );
  const flag = action.input === undefined ? '--output' : '--file';
  return new ShoalError('action-parameter-invalid', `Action ${action.name} streams a file`, {
    hint: `Run, with the command of Shoal 0.4.0 or later: shoal service run ${service} ${action.name} ${flag} PATH`,
  });
}

function lastLines(output: string): string {
  const lines = output.split('\n');
  while (Buffer.byteLength(JSON.stringify(lines)) > failureBytes) lines.shift();
  return lines.join('\n');
}

function permitted(actions: readonly ActionDefinition[], input: ActionName, actor: Actor): ActionDefinition {
  const action = actions.find(({ name }) => name === input.action);
  if (action === undefined) {
    const known = meantOrKnown(
      input.action,
      actions.map(({ name }) => name),
    );
    throw new ShoalError('action-unknown', `Service "${input.name}" has no action "${input.action}"${known}`);
  }
  const { role = 'operator' } = action;
  if (hasRole(actor.role, role)) return action;
  throw new ShoalError(
    'role-insufficient',
    `Action ${action.name} requires the role ${role}; ${actor.name} has the role ${actor.role}`,
  );
}
