import { isDeepStrictEqual } from 'node:util';
import type { RevisionImages } from '../../artifacts/images/image.js';
import { problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { isCompiledFrom, withCompiled } from '../adapters/adapters.js';
import { balancerParamsOf } from '../balancers/balancers.js';
import type { BlueprintSet, LoadedBlueprint } from '../blueprint/blueprint-set.js';
import { isBalancer, kindOf, kindOfService } from '../blueprint/kind.js';
import { referencePlaces, type SchemaPlace } from '../blueprint/schema-places.js';
import { mainPort, withBackendPort } from '../manifest/backend-ports.js';
import type {
  Manifest,
  ManifestAddress,
  ManifestCall,
  ManifestSecret,
  ManifestService,
} from '../manifest/manifest.js';
import { type NodePlace, resolveParams } from '../manifest/resolve-params.js';
import { withSessionAffinity } from '../manifest/session-affinity.js';
import { compileTasks } from '../manifest/tasks.js';
import { compileExtraTime, withDuration } from '../manifest/time-limits.js';
import { votersOf } from '../manifest/voters.js';
import { addressesAmong, isCall } from '../references/address-references.js';
import { callOf } from '../references/calls.js';
import { certificateReferences } from '../references/certificate-references.js';
import {
  type DatabaseReference,
  databaseMistakes,
  databasesAmong,
  databaseUser,
  type PlacedDatabase,
  withDatabaseUrls,
} from '../references/database-urls.js';
import { withImpliedCalls } from '../references/implied-calls.js';
import { joinedTextsAmong } from '../references/joined-texts.js';
import { signingKeyReferences } from '../references/key-references.js';
import { isBridged, proxyTarget } from '../references/local-proxy.js';
import { parameterMistakes } from '../references/parameters.js';
import { pooledMainPorts, speaksHttp } from '../references/pool-ports.js';
import { proxyTls } from '../references/proxy-tls.js';
import { serviceGraph } from '../references/service-graph.js';
import { allowsNodes, withoutImpliedRoutes } from '../routing/admin-routes.js';
import { healthHeaders, proxiedSites } from '../routing/forwarding.js';
import type { BalancerParams } from '../routing/sites.js';
import { secretReferences } from '../secrets/references.js';
import type { NodeSelector, Params, ServiceSpec, Spec } from '../spec/spec.js';
import { mayOverflowTags } from '../template/service-tags.js';
import { awaitedTasks } from './awaited-tasks.js';
import { compileSteps, withoutUnusedPrograms } from './compile-steps.js';
import { orderedServicesOn, placementOfService } from './placement.js';
import { proxiesOf, usesProxies } from './proxies.js';
import { compileOriginalNames, withOriginalStore } from './renamed-services.js';

/** The input for a manifest. */
export interface ManifestSources {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
  readonly clusterId: string;
  readonly node: NodePlace;
  readonly revision: number;
  /** The version of each secret that the spec uses, by name. Default: none. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** By service. Default: none. */
  readonly images?: RevisionImages;
}

/** Compiled services, by all that distinguishes them between nodes. */
export type ServiceEntries = Map<string, ManifestService>;

/**
 * The entry that was last compiled from these resolved parameters, by its key in `ServiceEntries`. They stand for a blueprint, a
 * definition and its overrides on a node. So if the other `inputs` are equal too, the next revision gets the same object.
 */
const lastEntries = memoizeByIdentity(
  (_resolved: Params) => new Map<string, { readonly inputs: string; readonly entry: ManifestService }>(),
);

/**
 * Compiles the manifest of one node at one revision: its services with parameters and inlined template files,
 * ordered so that each follows the services that it needs. Throws `invalid_input` for problems that
 * `checkSpec` would have found, without positions. `known`: the entries of other nodes, from the same sources. It gets
 * this node's too.
 */
export function compileManifest(sources: ManifestSources, known: ServiceEntries = new Map()): Manifest {
  const { spec, blueprints, clusterId, node, revision, secrets = {} } = sources;
  const problems: Problem[] = [];
  const services: ManifestService[] = [];
  const names = orderedServicesOn(spec, node);
  // Other nodes don't need it, and keep their content hash.
  const marksPooled = mayOverflowTags(names);
  const isPooled = (name: string): boolean =>
    marksPooled && serviceGraph(sources).to(name, 'backend', 'call').length > 0;
  let balancers: readonly BalancerParams[] | undefined;
  const forwardedTo = (service: string) => {
    balancers ??= balancerParamsOf(sources);
    return healthHeaders(proxiedSites(service, balancers));
  };
  for (const name of names) {
    const service = spec.services[name];
    if (service === undefined) continue;
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) {
      problems.push({ message: `services.${name}: unknown blueprint "${service.blueprint}"` });
      continue;
    }
    // Whether it awaits another service's tasks depends on more of the node.
    const key = `${placementOfService(name, service, node)} ${isPooled(name)} ${service.extends && node.name}`;
    const entry = known.get(key);
    if (entry !== undefined) {
      services.push(entry);
      continue;
    }
    const completed = withSessionAffinity(withBackendPort(service, spec, blueprints), spec, blueprints);
    const resolved = resolveParams(blueprint, completed, node);
    const databases = databasesAmong(referencePlaces(blueprint, resolved));
    const userOf = (reference: DatabaseReference) => databaseUser(reference, spec, blueprints);
    const called = withImpliedCalls(blueprint, withDatabaseUrls(resolved, databases, userOf));
    const params = withOriginalStore(called, blueprint, spec);
    for (const { message } of databases.flatMap((one) => databaseMistakes(one, spec, blueprints)))
      problems.push({ message: `services.${name}: ${message}` });
    const placed = placeSecrets(params, secrets, `services.${name}.params`, problems);
    const proxies = usesProxies(blueprint) ? proxiesOf(name, spec, blueprints) : undefined;
    const images = Object.hasOwn(sources.images ?? {}, name) ? sources.images?.[name] : undefined;
    const tasks = [...awaitedTasks(service, blueprint, sources), ...compileTasks(service, blueprint, images)];
    const mainPorts = blueprint.follows?.ports && pooledMainPorts(name, spec, blueprints);
    // Without a path, the check only connects, and the manifest needn't change with the names.
    const forwarded =
      blueprint.health?.host === undefined || params['healthPath'] === '' ? [] : forwardedTo(name);
    const tunnels = ((blueprint.drain?.checksNeeds && service.needs) || []).filter((needed) =>
      ['key-value-store', 'key-value-client'].includes(
        kindOf(blueprints.get(spec.services[needed]?.blueprint ?? '')),
      ),
    );
    const context = {
      ...placeTexts(referencePlaces(blueprint, params), databases, sources, isBridged(blueprint, params)),
      ...compileOriginalNames(name, sources),
      ...(images === undefined ? {} : { images }),
      ...(tunnels.length > 0 && { tunnels }),
      ...(mainPorts && { mainPorts }),
      ...compileLogPolicy(name, service, secrets, problems),
      ...(forwarded.length > 0 && { forwarded }),
      ...(tasks.length > 0 && { tasks }),
      ...(proxies === undefined && isPooled(name) ? { pooled: true as const } : {}),
    };
    // This is all that the entry takes from beyond its own definition and blueprint.
    const inputs = JSON.stringify([databases.map((one) => userOf(one.reference)), placed, proxies, context]);
    let last = lastEntries(resolved).get(key);
    if (last?.inputs !== inputs) {
      problems.push(
        ...paramProblems(name, blueprint, isBalancer(blueprint) ? withoutImpliedRoutes(params) : params),
      );
      if (problems.length > 0) continue;
      const own = compileService(name, service, blueprint, { params, secrets: placed, proxies });
      const runner = tasks.length > 0 && blueprint.tasks && { taskRunner: blueprint.tasks };
      last = { inputs, entry: withModel({ ...own, ...context, ...runner }) };
      lastEntries(resolved).set(key, last);
    }
    if (problems.length > 0) continue;
    known.set(key, last.entry);
    services.push(last.entry);
  }
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
  return { format: 1, clusterId, node: node.name, revision, services };
}

/**
 * The controller compiles an adapter's model once for all nodes, and the manifest brings it along. But if it depends on a secret, an address or a
 * certificate, only the node can compile it.
 */
function withModel(service: ManifestService): ManifestService {
  const { adapter, ...rest } = service;
  const { params, secrets = [], addresses = [], certificates = [], signingKeys = [], joins = [] } = service;
  const references = [
    ...secrets,
    ...addresses,
    ...(service.calls ?? []),
    ...certificates,
    ...signingKeys,
    ...joins,
  ];
  if (adapter === undefined || allowsNodes(params)) return service;
  if (references.some(({ path }) => isCompiledFrom(adapter, path))) return service;
  return { ...rest, params: withCompiled(adapter, params) };
}

function compileLogPolicy(
  name: string,
  { logs }: ServiceSpec,
  versions: Readonly<Record<string, string>>,
  problems: Problem[],
): Pick<ManifestService, 'logPolicy'> {
  if (logs?.sample === undefined && logs?.otlp === undefined) return {};
  return { logPolicy: { ...logs, secrets: placeSecrets(logs, versions, `services.${name}.logs`, problems) } };
}

/** Resolved parameters have all defaults of their blueprint, and are the same object in each revision that leaves them alone. */
const secretsIn = memoizeByIdentity((params: object) => [...secretReferences(params)]);

function placeSecrets(
  params: object,
  versions: Readonly<Record<string, string>>,
  where: string,
  problems: Problem[],
): ManifestSecret[] {
  return secretsIn(params).flatMap(({ path, name }) => {
    const version = Object.hasOwn(versions, name) ? versions[name] : undefined;
    if (version !== undefined) return [{ path, name, version }];
    problems.push({ message: `${where}: unknown secret "${name}"` });
    return [];
  });
}

/** Omitted if empty, so that other manifests keep their content hash. */
function placeTexts(
  places: readonly SchemaPlace[],
  databases: readonly PlacedDatabase[],
  { spec, blueprints }: ManifestSources,
  bridged: boolean,
): Pick<ManifestService, 'joins' | 'addresses' | 'calls'> {
  const joins = joinedTextsAmong(places).map(({ path, encoding }) => ({ path, encoding }));
  const references = addressesAmong(places);
  const calls = references.flatMap((reference): ManifestCall[] => {
    const call = callOf(reference, spec, blueprints);
    if (call === undefined) return [];
    const flags = {
      hostOnly: reference.key === 'host',
      isPortSet: reference.options?.port !== undefined,
      speaksHttp: call.protocol === undefined && speaksHttp(call, spec, blueprints),
      bridged,
    };
    return [{ ...call, ...Object.fromEntries(Object.entries(flags).filter(([, isSet]) => isSet)) }];
  });
  const addresses = references
    .filter((one) => !isCall(one, spec, blueprints))
    .map(({ path, name, key, via, tls: isAsked }): ManifestAddress => {
      const { nodes = [], blueprint = '' } = spec.services[name] ?? {};
      const port = key === 'address' ? mainPort(spec, name, blueprints) : undefined;
      const hasPrimary = blueprints.get(blueprint)?.health?.primary !== undefined;
      const voters = votersOf(spec.services[name], blueprints.get(blueprint));
      const targets = Array.isArray(nodes) ? nodes.filter((node) => !voters.includes(node)) : nodes;
      const address = { path, service: name, nodes: targets, ...(port && { port }) };
      const target = via === undefined ? undefined : proxyTarget(spec, name, blueprints);
      const isInUrl = databases.some((one) => isDeepStrictEqual(one.path, path.slice(0, -2)));
      const tls = (isAsked || isInUrl) && proxyTls(name, spec, blueprints);
      const options = { ...(bridged && { bridged }), ...(tls && { tls }) };
      if (target) return { ...address, proxy: { ...target, ...options } };
      return { ...address, ...(hasPrimary && { primary: true }) };
    });
  return {
    ...(joins.length > 0 && { joins }),
    ...(addresses.length > 0 && { addresses }),
    ...(calls.length > 0 && { calls }),
  };
}

function compileService(
  name: string,
  service: ServiceSpec,
  blueprint: LoadedBlueprint,
  given: {
    readonly params: Params;
    readonly secrets: readonly ManifestSecret[];
    readonly proxies: readonly NodeSelector[] | undefined;
  },
): ManifestService {
  const { params, secrets, proxies } = given;
  const { kind } = blueprint;
  const certificates = certificateReferences(blueprint, params);
  const signingKeys = signingKeyReferences(blueprint, params);
  const extraTimeMs = compileExtraTime(blueprint, params);
  const voters = votersOf(service, blueprint);
  return {
    name,
    blueprint: blueprint.name,
    blueprintVersion: blueprint.version,
    ...(kind && kind !== kindOfService({ blueprint: blueprint.name }) && { kind }),
    params,
    ...(blueprint.adapter && { adapter: blueprint.adapter }),
    // Omitted if empty, so that manifests without secrets keep their content hash.
    ...(secrets.length === 0 ? {} : { secrets }),
    ...(certificates.length === 0 ? {} : { certificates }),
    ...(signingKeys.length === 0 ? {} : { signingKeys }),
    ...(blueprint.publishes === undefined ? {} : { publishes: blueprint.publishes }),
    ...(proxies === undefined ? {} : { proxies }),
    ...(blueprint.peers !== undefined && Array.isArray(service.nodes)
      ? { peers: service.nodes.toSorted() }
      : {}),
    ...(blueprint.peers?.quorum && { quorum: blueprint.peers.quorum }),
    ...(voters.length > 0 && { voters }),
    variables: blueprint.variables ?? {},
    steps: withoutUnusedPrograms(compileSteps(blueprint, params), params),
    process: withDuration(blueprint.process, 'stopTimeout', params),
    ...(extraTimeMs > 0 && { extraTimeMs }),
    ...(blueprint.ports === undefined ? {} : { ports: blueprint.ports }),
    ...(blueprint.replaces === undefined ? {} : { replaces: blueprint.replaces }),
    ...(blueprint.follows === undefined ? {} : { follows: blueprint.follows }),
    health: blueprint.health
      ? withDuration(withDuration(blueprint.health, 'deadline', params), 'timeout', params)
      : null,
    ...(blueprint.drain === undefined ? {} : { drain: withDuration(blueprint.drain, 'grace', params) }),
    metrics: withoutUnusedPrograms(blueprint.metrics ?? [], params),
    logs: withoutUnusedPrograms(blueprint.logs ?? [], params),
    ...(blueprint.reports === undefined ? {} : { reports: blueprint.reports }),
    ...(blueprint.actions === undefined ? {} : { actions: blueprint.actions }),
    ...(service.drift === 'repair' ? { drift: 'repair' } : {}),
  };
}

function paramProblems(service: string, blueprint: LoadedBlueprint, params: Params): Problem[] {
  return Object.entries(blueprint.parameters).flatMap(([name, schema]) => {
    const value = params[name];
    const where = `services.${service}.params.${name}`;
    if (value === undefined)
      return [{ message: `${where}: missing, and blueprint "${blueprint.name}" has no default` }];
    const place = ['services', service, 'params', name];
    return parameterMistakes(schema, value, place).map(({ message }) => ({ message }));
  });
}
