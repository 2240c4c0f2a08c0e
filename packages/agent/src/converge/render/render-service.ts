import { isIP } from 'node:net';
import {
  type ActionDefinition,
  type ContainerSettings,
  canonicalJson,
  coded,
  containerName,
  type HealthCheck,
  hasCode,
  type ListeningPort,
  type LogSource,
  type ManifestService,
  type MetricSource,
  mainPortIn,
  orderVariables,
  type ProcessDefinition,
  parseDuration,
  type ReportDefinition,
  renderPortEntry,
  reportTimeoutMs,
  ShoalError,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import type { SuppliedCredentials } from '../certificates/supplied.js';
import { containerHealth } from '../container/container-health.js';
import { renderSettings } from '../container/container-settings.js';
import { renderContainer } from '../container/render-container.js';
import { withoutSecrets } from '../container/without-secrets.js';
import { commandIntervalMs } from '../context/command-health.js';
import { isConfidential } from '../model/encryption.js';
import { occupantOf } from '../model/occupant.js';
import type {
  Follows,
  RenderedHealth,
  RenderedReport,
  RenderedService,
  RenderedStep,
} from '../model/rendered.js';
import { callLinks, proxyHosts } from '../proxy/call-links.js';
import { localProxies } from '../proxy/local-proxy.js';
import { outerWaitOf, type TemplateContext, usedAsks } from '../template/context.js';
import { Renderer } from '../template/renderer.js';
import { digestedDrain, renderDrain } from './render-drain.js';
import { withoutRequirements } from './render-package.js';
import { renderPublishes } from './render-publishes.js';
import { renderStep } from './render-step.js';
import { renderTaskRunner, renderTasks } from './render-tasks.js';

/**
 * Rendering failed. `step`: id of the step, or `variables`, `process`, `health` and so on for other parts.
 */
export class RenderError extends StepError {
  readonly step: string;

  constructor(step: string, cause: unknown) {
    const error = StepError.of(cause);
    const failure = hasCode(error, 'other') ? coded('render-failed', { detail: error.message }) : error;
    super(failure, error.output === '' ? [] : error.output.split('\n'), cause);
    this.step = step;
  }
}

/** Renders a service from the context alone, without reading the host. Throws RenderError. */
export async function renderService(
  service: ManifestService,
  context: TemplateContext,
  supplied?: Omit<SuppliedCredentials, 'service'>,
  runsDirectory: string = context.service.directory,
): Promise<RenderedService> {
  const renderer = new Renderer({ ...context, ...supplied?.variables });
  await attributed('variables', () => defineVariables(service, renderer));
  const managed = supplied?.steps ?? [];
  const own: RenderedStep[] = [...managed];
  for (const step of service.steps) {
    await attributed(step.id, async () => {
      if (!(await renderer.holds(step.when))) return;
      const rendered = await renderStep(step, renderer, context.service.name);
      own.push(step.isPreparation ? { ...rendered, isPreparation: true } : rendered);
    });
  }
  const settings = await attributed('process', () => containerSettings(service, renderer, context, supplied));
  const container =
    settings &&
    (await attributed('process', async () => renderContainer(settings, own, service, context, managed)));
  const { steps, tasks } = await attributed('tasks', async () => {
    const steps = container?.steps ?? own;
    if (service.tasks === undefined) return { steps, tasks: undefined };
    const runner = container?.taskRunner ?? (await renderTaskRunner(service, renderer, context));
    const owner = { name: service.name, directory: context.service.directory };
    return renderTasks(service.tasks, steps, { ...runner, service: owner, runsDirectory });
  });
  const health = await attributed('health', () => renderHealth(service.health, renderer));
  const rendered = {
    name: service.name,
    steps,
    process: container?.process ?? {
      ...(await attributed('process', () => renderProcess(service.process, renderer, context))),
      ...(steps.some(({ type }) => type === 'adopted') ? { adopted: true } : {}),
    },
    health:
      settings === undefined
        ? health
        : containerHealth(settings, containerName(context.service.name), health, service.health?.timeout),
    logs: await attributed('logs', () => renderLogs(service.logs, renderer)),
    metrics: await attributed('metrics', () => renderMetrics(service.metrics, renderer)),
    ...(supplied === undefined ? {} : { supplied: supplied.versions }),
  };
  const drain = await attributed('drain', () => renderDrain(service.drain, context[outerWaitOf](), renderer));
  const publishes = await attributed('publishes', () =>
    renderPublishes(service.publishes, renderer, supplied?.keySets),
  );
  const reports = await attributed('reports', () => renderReports(service.reports ?? [], renderer));
  const parts = {
    ...rendered,
    ...(tasks === undefined ? {} : { tasks }),
    ...(reports.length === 0 ? {} : { reports }),
    ...(drain === undefined ? {} : { drain }),
    ...(publishes.length === 0 ? {} : { publishes }),
    ...(service.calls && { calls: callLinks(service) }),
    ...(Object.keys(context[usedAsks]).length === 0 ? {} : { asks: context[usedAsks] }),
  };
  const follows = await attributed('follows', () => renderFollows(service.follows, renderer, steps, managed));
  // CA and CRL are in steps, and a service that an earlier agent applied must keep its digest.
  const withoutTrust = { ...parts, supplied: supplied && { ...supplied.versions, trust: undefined } };
  const digested = {
    ...withoutTrust,
    steps: steps.map(withoutRequirements),
    drain: drain && digestedDrain(drain),
  };
  const digest = renderer.digestOf(canonicalJson(JSON.parse(JSON.stringify(digested))));
  const ports = await attributed('ports', () => renderPorts(service.ports, renderer, container?.published));
  const replaces = await attributed('replaces', () => renderReplaced(service.replaces, renderer));
  const actions = await attributed('actions', () => renderActions(service.actions ?? [], renderer));
  const proxies = localProxies(service);
  const port = mainPortIn(service.params);
  return {
    ...parts,
    // Not in the digest: another name at a load balancer is no change of this service.
    ...(parts.health && service.forwarded && { health: { ...parts.health, forwarded: service.forwarded } }),
    ...(port && { port }),
    ...(drain?.surge &&
      drain.surge.replaces === port && { drain: { ...drain, surge: { ...drain.surge, isMainPort: true } } }),
    ...(proxies.length === 0 ? {} : { localProxies: proxies }),
    ...(actions.length === 0 ? {} : { actions }),
    ...(ports === undefined ? {} : { ports }),
    ...(replaces === undefined ? {} : { replaces }),
    ...(follows === undefined ? {} : { follows }),
    occupant: occupantOf(
      service,
      { ...parts, ports: ports ?? [] },
      {
        proxies: proxyHosts(service),
        ...(settings && { network: settings.network === 'bridge' ? 'bridge' : 'host' }),
      },
    ),
    confidential: isConfidential(service),
    digest,
  };
}

async function attributed<T>(step: string, render: () => Promise<T>): Promise<T> {
  try {
    return await render();
  } catch (thrown) {
    throw thrown instanceof RenderError ? thrown : new RenderError(step, thrown);
  }
}

async function defineVariables({ variables }: ManifestService, renderer: Renderer): Promise<void> {
  for (const name of await orderVariables(variables)) {
    renderer.define(name, await renderer.text(variables[name] ?? '', `variables.${name}`));
  }
}

/** Undefined if the service has no container. */
async function containerSettings(
  service: ManifestService,
  renderer: Renderer,
  context: TemplateContext,
  supplied: Pick<SuppliedCredentials, 'variables'> | undefined,
): Promise<ContainerSettings | undefined> {
  const { container } = service.process;
  if (container === undefined) return undefined;
  if (context.supervisor !== 'systemd') {
    throw new ShoalError(
      'rendered-container-without-systemd',
      'containers need systemd, but this agent has "supervisor: process". Set "supervisor: systemd" in its configuration, or choose another node',
    );
  }
  if (!isConfidential(service)) return renderSettings(container, renderer, undefined);
  const blind = renderer.with(withoutSecrets(service, context, supplied?.variables));
  await defineVariables(service, blind);
  return renderSettings(container, renderer, blind);
}

async function renderProcess(
  process: ProcessDefinition,
  renderer: Renderer,
  context: TemplateContext,
): Promise<ProcessSpec> {
  const { unit, command, environment = {}, reloadSignal } = process;
  return {
    service: context.service.name,
    directory: context.service.directory,
    ...(unit === undefined ? {} : { unit: await renderer.text(unit, 'process.unit') }),
    ...(command === undefined ? {} : { command: await renderer.words(command, 'process.command') }),
    environment: await renderer.record(environment, 'process.environment'),
    ...(reloadSignal === undefined ? {} : { reloadSignal }),
    stopSignal: process.stopSignal ?? 'SIGTERM',
    stopTimeoutMs: parseDuration(process.stopTimeout ?? '30s'),
  };
}

/** `published`: by a container. They are always checked, because podman would divert another program's traffic. */
async function renderPorts(
  definitions: ManifestService['ports'],
  renderer: Renderer,
  published: readonly ListeningPort[] = [],
): Promise<readonly ListeningPort[] | undefined> {
  if (definitions === undefined && published.length === 0) return undefined;
  const ports: ListeningPort[] = [];
  for (const definition of definitions ?? []) ports.push(...(await renderPortEntry(definition, renderer)));
  return [...ports, ...published];
}

async function renderReplaced(
  definitions: ManifestService['replaces'],
  renderer: Renderer,
): Promise<RenderedService['replaces']> {
  if (definitions === undefined) return undefined;
  const replaced: { path: string; keep?: string }[] = [];
  for (const { path, keep, when } of definitions) {
    if (!(await renderer.holds(when))) continue;
    const advice = keep === undefined ? {} : { keep: await renderer.text(keep, 'replaces.keep') };
    replaced.push({ path: await renderer.text(path, 'replaces.path'), ...advice });
  }
  return replaced;
}

/**
 * Files that the service's own steps write needn't be followed: the steps handle them. The controller watches
 * the expiry of the `managed` ones.
 */
async function renderFollows(
  definition: ManifestService['follows'],
  renderer: Renderer,
  steps: readonly RenderedStep[],
  managed: SuppliedCredentials['steps'],
): Promise<Follows | undefined> {
  if (definition === undefined) return undefined;
  const lines = async (template: string | undefined, name: string): Promise<string[]> => {
    const text = template === undefined ? '' : await renderer.text(template, `follows.${name}`);
    return [...new Set(text.split('\n').map((line) => line.trim()))].filter((line) => line !== '').sort();
  };
  const own = new Set(steps.flatMap((step) => ('path' in step ? [step.path] : [])));
  const certificates = (await lines(definition.files, 'files')).filter(
    (file) => !managed.some(({ path }) => path === file),
  );
  const files = certificates.filter((file) => !own.has(file));
  const hosts = (await lines(definition.hosts, 'hosts')).filter(
    (host) => /^[A-Za-z0-9._-]+$/.test(host) && isIP(host) === 0,
  );
  return { files, certificates, hosts, notify: definition.notify ?? 'reload' };
}

async function renderHealth(health: HealthCheck | null, renderer: Renderer): Promise<RenderedHealth | null> {
  if (health === null) return null;
  const { probes, primary } = health;
  const url = await renderer.text(health.url, 'health.url');
  const unit = await renderer.text(health.unit ?? '', 'health.unit');
  if (url === '' && unit === '') return null;
  const host = await renderer.text(health.host ?? '', 'health.host');
  if (!/^[\w.:[\]-]*$/.test(host))
    throw new StepError('health.host must be a host name, with or without a port');
  return {
    url,
    ...(host && { host }),
    ...(probes === undefined
      ? {}
      : { probes: (await renderer.words(probes, 'health.probes')).flatMap(linesOf) }),
    ...(primary === undefined ? {} : { primary: await renderer.text(primary, 'health.primary') }),
    intervalMs: parseDuration(health.interval ?? '2s'),
    timeoutMs: parseDuration(health.timeout ?? '2s'),
    healthyForMs: parseDuration(health.healthyFor ?? '2s'),
    deadlineMs: parseDuration(health.deadline ?? '30s'),
    ...(unit && { unit, intervalMs: commandIntervalMs }),
    ...(health.provedByTraffic === true ? { provedByTraffic: true } : {}),
  };
}

async function renderLogs(logs: readonly LogSource[], renderer: Renderer): Promise<readonly LogSource[]> {
  const rendered: LogSource[] = [];
  for (const { when, ...given } of logs) {
    if (!(await renderer.holds(when))) continue;
    const name = `logs.${given.source}`;
    const traffic = given.traffic && (await renderer.record({ ...given.traffic }, `${name}.traffic`));
    const source = traffic === undefined ? given : { ...given, traffic: { status: '', ...traffic } };
    const unit = source.unit === undefined ? {} : { unit: await renderer.text(source.unit, name) };
    if (source.file === undefined) {
      rendered.push({ ...source, ...unit });
      continue;
    }
    for (const [index, file] of linesOf(await renderer.text(source.file, name)).entries()) {
      rendered.push({
        ...source,
        source: index === 0 ? source.source : `${source.source}-${index + 1}`,
        file,
        ...(source.reopenedBy && { reopenedBy: await renderer.text(source.reopenedBy, name) }),
      });
    }
  }
  return rendered;
}

async function renderMetrics(
  metrics: readonly MetricSource[],
  renderer: Renderer,
): Promise<readonly MetricSource[]> {
  const rendered: MetricSource[] = [];
  for (const { when, ...source } of metrics) {
    if (await renderer.holds(when))
      rendered.push({ ...source, url: await renderer.text(source.url, 'metrics.url') });
  }
  return rendered;
}

async function renderReports(
  reports: readonly ReportDefinition[],
  renderer: Renderer,
): Promise<RenderedReport[]> {
  const rendered: RenderedReport[] = [];
  for (const report of reports) {
    const command = await renderer.words(report.command, 'reports.command');
    rendered.push({ name: report.name, command, timeoutMs: reportTimeoutMs(report) });
  }
  return rendered;
}

async function renderActions(
  actions: readonly ActionDefinition[],
  renderer: Renderer,
): Promise<ActionDefinition[]> {
  const rendered: ActionDefinition[] = [];
  for (const action of actions)
    rendered.push({ ...action, command: await renderer.words(action.command, 'actions.command') });
  return rendered;
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '');
}
