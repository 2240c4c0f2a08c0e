import type { LoadedBlueprint, ManifestService, PoolMemory, Problem } from '@shoal/common';
import {
  answersChallenges,
  compileManifest,
  createBlueprintSet,
  createTokenKey,
  keySetNeeds,
  ShoalError,
  sampleParams,
  withSharedData,
} from '@shoal/common';
import type { SupervisorKind } from '../host/config.js';
import { heldKeySetOf } from '../trust/certificates/held-key-set.js';
import { freeGrant } from '../trust/lease/lease-machine.js';
import { type SuppliedCredentials, suppliedWith } from './certificates/supplied.js';
import type { TemplateFacts } from './model/facts.js';
import { RenderError, renderService } from './render/render-service.js';
import { templateContext } from './template/context.js';

/** Why a blueprint's trial rendering failed. */
export interface TrialFailure {
  readonly supervisor: SupervisorKind;
  /** Id of the step, or `variables`, `process`, `health`, `metrics`, `logs`. */
  readonly step: string;
  readonly problems: readonly Problem[];
}

const facts: TemplateFacts = {
  node: { name: 'sample-1', site: 'sample', address: '192.0.2.1' },
  facts: {},
  members: [1, 2].map((number) => ({
    name: `sample-${number}`,
    address: `192.0.2.${number}:9896`,
    state: 'alive',
    tags: { site: 'sample', svc: 'sample:h' },
    incarnation: 1,
    since: 0,
  })),
  lease: freeGrant,
};

const noMemory: PoolMemory = { last: () => undefined, took: () => {}, usesPort: () => {} };

/**
 * Renders a blueprint with sample parameters for a fictional host in a cluster of two, once for each
 * supervisor. Doesn't touch this host. Returns the first failure of each supervisor; none if parameters have
 * no samples.
 */
export async function trialRender(blueprint: LoadedBlueprint): Promise<TrialFailure[]> {
  const { params, missing } = sampleParams(blueprint);
  if (missing.length > 0) return [];
  const failures: TrialFailure[] = [];
  for (const supervisor of ['systemd', 'process'] as const) {
    if (supervisor === 'process' && blueprint.process.container !== undefined) continue;
    const failure = await tryOn(supervisor, sampleService(blueprint, params));
    if (failure !== undefined) failures.push(failure);
  }
  return failures;
}

function sampleService(blueprint: LoadedBlueprint, params: ManifestService['params']): ManifestService {
  const { name } = blueprint;
  const nodes = facts.members.map((member) => member.name);
  const blueprints = createBlueprintSet([blueprint]);
  const spec = { cluster: 'sample', services: { sample: { blueprint: name, nodes, params } } };
  const manifest = compileManifest({
    spec: withSharedData(spec, blueprints),
    blueprints,
    clusterId: 'sample',
    node: facts.node,
    revision: 1,
  });
  const [service] = manifest.services;
  if (service === undefined) throw new ShoalError('internal', `${name} gave no service`);
  return service.proxies === undefined ? service : { ...service, proxies: ['all'] };
}

async function sampleSupply(service: ManifestService): Promise<SuppliedCredentials> {
  const hosts = ['sample.example'];
  const sample = { version: 'sample', id: 'sample', hosts, chain: 'chain', key: 'key', notAfter: 0 };
  const keySets = keySetNeeds(service.signingKeys ?? []).map(async ({ name }) => {
    const key = { ...(await createTokenKey(name, 'RS256', Date.now())), state: 'current' } as const;
    return heldKeySetOf(name, 'sample', { serial: 1, cacheSeconds: 3600, tokenSeconds: 86_400, keys: [key] });
  });
  const certificates = [
    ...(service.certificates ?? []).map(({ name }) => ({ ...sample, name })),
    ...(await Promise.all(keySets)),
  ];
  const challenges = answersChallenges(service) ? { thumbprint: 'sample', hosts } : undefined;
  return suppliedWith(service, { certificates, ca: 'ca', challenges }, '/etc/ssl/shoal');
}

async function tryOn(
  supervisor: SupervisorKind,
  service: ManifestService,
): Promise<TrialFailure | undefined> {
  const options = {
    supervisor,
    directory: '/var/lib/shoal/agent/services/sample',
    pools: noMemory,
    sizeOf: () => 2,
    proxiesOn: () => ['192.0.2.1', '2001:db8::1'],
  };
  const supplied = await sampleSupply(service);
  const context = templateContext(supplied.service, facts, options);
  try {
    const { steps } = await renderService(service, context, supplied);
    for (const step of steps) {
      if (step.type === 'file') await validated(step.id, () => step.validate?.render({}));
    }
    return undefined;
  } catch (thrown) {
    const step = thrown instanceof RenderError ? thrown.step : 'render';
    const cause = ShoalError.from(thrown instanceof RenderError ? thrown.cause : thrown);
    const problems = cause.problems.length > 0 ? cause.problems : [{ message: cause.message }];
    return { supervisor, step, problems };
  }
}

async function validated(id: string, render: () => Promise<unknown> | undefined): Promise<void> {
  try {
    await render();
  } catch (thrown) {
    throw new RenderError(id, thrown);
  }
}
