import { isDeepStrictEqual } from 'node:util';
import { coerceQuoted } from '../../base/config/coerce-quoted.js';
import { formatPath } from '../../base/config/describe-mistake.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { problemCode } from '../../base/config/schema-mistakes.js';
import { pointer } from '../../base/config/validate.js';
import type { JsonSchema } from '../../base/config/validator.js';
import type { DocumentPath, YamlDocument } from '../../base/config/yaml-document.js';
import { hasEnoughProblems, problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { schemaAt } from '../blueprint/schema-places.js';
import { type CertificateContext, certificateFindings } from '../certificates/check-certificates.js';
import { firewallMistakes } from '../firewall/check-firewall.js';
import {
  type NodePlace,
  type ParamLayer,
  paramLayers,
  resolveOnNodes,
  resolveParams,
  runsOn,
} from '../manifest/resolve-params.js';
import { taskMistakes } from '../manifest/tasks.js';
import { withImpliedNeeds } from '../references/address-references.js';
import { logSourcesOf } from '../references/calls.js';
import { addressMistakes, literalReferences } from '../references/check-references.js';
import { joinedMistakes } from '../references/joined-mistakes.js';
import { valueAt } from '../references/joined-texts.js';
import { parameterMistakes } from '../references/parameters.js';
import { serviceSecrets } from '../references/service-secrets.js';
import { signingKeyFindings } from '../signing-keys/check-signing-keys.js';
import { extendsMistake } from '../spec/extends.js';
import { memoizeByService } from '../spec/intern-services.js';
import { rolloutSections } from '../spec/rollout-settings.js';
import { needsCycle } from '../spec/service-order.js';
import { type CreateSpec, filterOf, type ServiceSpec, type Spec } from '../spec/spec.js';
import { mostServicesOnNode } from '../template/service-tags.js';
import { createFindings, withCreated } from './check-create.js';
import { checkCount, checkPeers, checkVoters } from './check-instances.js';
import { logPolicyMistakes } from './check-log-policy.js';
import { loginMistakes } from './check-logins.js';
import { sharedDataMistakes, unsharedDataWarning } from './check-shared-data.js';

/** Secrets and certificates that exist, but are outside the scope of the spec's author. */
export interface HiddenNames {
  readonly secrets: ReadonlySet<string>;
  readonly certificates: ReadonlySet<string>;
}

/** What a spec is checked against. */
export interface SpecContext {
  /** All nodes of the cluster. */
  readonly nodes: readonly NodePlace[];
  /** Names of nodes that were removed from it. Default: none. */
  readonly removed?: readonly string[];
  /** Present names of renamed nodes, by their former ones. Default: none. */
  readonly renamed?: ReadonlyMap<string, string>;
  /** The names of existing secrets, and how to set a missing one. Default: none. */
  readonly secrets?: {
    readonly names: readonly string[];
    /** Those that must not be suggested. Default: none. */
    readonly hidden?: ReadonlySet<string> | undefined;
    readonly howToSet: (name: string) => string;
  };
  /** Default: there is no controller, so references to certificates are refused. */
  readonly certificates?: CertificateContext;
  /** `create` of the running revision, and of the one that is being rolled out. Default: none. */
  readonly runningCreates?: readonly CreateSpec[];
  /** The nodes that can't enforce `reachableFrom`. Default: none. */
  readonly withoutFirewall?: readonly NodePlace[];
  /** It is an earlier revision. A check that is newer than it must not prevent an undo. Default: false. */
  readonly isStored?: boolean;
}

type Report = (
  path: DocumentPath,
  message: string,
  part?: 'key' | 'value',
  more?: Pick<Problem, 'missing' | 'code' | 'key'>,
) => void;

/**
 * Checks everything in a spec that depends on blueprints and nodes. Throws `invalid_input` with the first
 * problems and their positions in `source`, the parsed document: unknown names and versions, dependency cycles, invalid
 * values, missing parameters, and unusable certificates. Returns warnings: about certificates that the running
 * revision uses in the same way, and about references inside of texts.
 */
export function checkSpec(
  spec: Spec,
  blueprints: BlueprintSet,
  present: SpecContext,
  source: YamlDocument,
): Problem[] {
  const context = withCreated(spec, present);
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  const reportTo =
    (list: Problem[]): Report =>
    (path, message, part = 'value', more) => {
      const position = source.positionOf(path, part);
      list.push({ message, path: pointer(path), position, ...more });
      if (hasEnoughProblems(problems)) throw problemsError(problems, 'spec-invalid');
    };
  const report = reportTo(problems);
  const hasController = context.certificates !== undefined;
  for (const { path, message, part, isWarning } of createFindings(spec, present))
    reportTo(isWarning ? warnings : problems)(path, message, part);
  const { names = [], hidden } = context.secrets ?? {};
  const referable = {
    secret: names.filter((name) => !hidden?.has(name)),
    address: Object.keys(spec.services),
  };
  const { known = [], hidden: hiddenCertificates } = context.certificates ?? {};
  const stored = {
    certificate: known.map(({ name }) => name).filter((name) => !hiddenCertificates?.has(name)),
    secret: referable.secret,
  };
  const places = placesIn(context.nodes);
  checkOffSite(spec, context, report);
  for (const [name, service] of Object.entries(spec.services)) {
    // Names are keys of plain objects. This only matches `constructor`, which each of them seems to have.
    if (name in Object.prototype && !present.isStored)
      report(['services', name], `a service can't be named "${name}"; choose another name`, 'key');
    checkOriginalName(name, spec, report);
    checkNeeds(service, ['services', name, 'needs'], spec, report);
    checkNodes(service, ['services', name], places, context, report);
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) {
      report(['services', name, 'blueprint'], unknownBlueprint(service, blueprints));
      continue;
    }
    checkExtends(service, blueprint, ['services', name, 'extends'], spec, report);
    checkCount(service, blueprint, ['services', name], hasController, report);
    if (service.count === undefined) checkPeers(service, blueprint, ['services', name, 'nodes'], report);
    checkVoters(service, blueprint, ['services', name], report);
    const [verdict, problemsBefore] = [verdictOnParams(blueprint, service), problems.length];
    if (!verdict.isValid)
      checkParams(service, blueprint, ['services', name], stored, report, present.isStored);
    // A stored revision is checked less strictly.
    if (!present.isStored) verdict.isValid = problems.length === problemsBefore;
    checkSecrets(service, ['services', name], context, report);
    const sources = service.logs === undefined ? [] : logSourcesOf(name, spec, blueprints);
    checkLogs(
      service,
      { name: blueprint.name, logs: sources },
      ['services', name, 'logs'],
      hasController,
      report,
    );
    for (const { path, message, ...rest } of [
      ...addressMistakes(service, spec, blueprints),
      ...taskMistakes(service, blueprint, spec),
      ...sharedDataMistakes(name, { spec, blueprints, nodes: context.nodes }),
    ])
      report(['services', name, ...path], message, 'value', problemCode(rest));
    for (const { path, message } of literalReferences(service, referable))
      reportTo(warnings)(['services', name, ...path], message);
    const unshared = unsharedDataWarning(service, context.nodes);
    if (unshared) reportTo(warnings)(['services', name, 'params', 'dataPaths'], unshared);
    checkMissing(service, blueprint, ['services', name], context.nodes, report);
    const placed = { name, service, blueprint, nodes: context.nodes };
    for (const { path, message, isWarning } of certificateFindings(placed, context.certificates))
      reportTo(isWarning ? warnings : problems)(['services', name, ...path], message);
  }
  for (const { path, message } of signingKeyFindings(spec, blueprints, hasController)) report(path, message);
  for (const { path, message } of loginMistakes(spec, blueprints, hasController))
    report(path, `${formatPath(path)}: ${message}`);
  for (const { service, key, message } of firewallMistakes(
    { spec, blueprints },
    present.withoutFirewall ?? [],
  ))
    report(['services', service, key], `services.${service}.${key}: ${message}`);
  checkCycle(withImpliedNeeds(spec, blueprints), report);
  checkServicesOnNodes(spec, context.nodes, report);
  checkRollout(spec, context, report);
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
  return warnings;
}

function checkExtends(
  { extends: name = '' }: ServiceSpec,
  blueprint: Blueprint,
  path: DocumentPath,
  spec: Spec,
  report: Report,
): void {
  const base = spec.services[name];
  const mistake = base && extendsMistake(name, base, kindOf(blueprint));
  if (mistake !== undefined) report(path, `${formatPath(path)}: ${mistake}`);
}

/** Two services with the same original name would share their directories, units and backups. */
function checkOriginalName(name: string, { services }: Spec, report: Report): void {
  const { originalName = name } = services[name] ?? {};
  if (originalName === name) return;
  const path = ['services', name, 'originalName'];
  const rival = Object.keys(services).find(
    (other) => other !== name && (other === originalName || services[other]?.originalName === originalName),
  );
  if (rival === originalName)
    report(
      ['services', rival],
      `services.${rival}: ${name} was renamed from ${rival}, and keeps its data under that name. Choose another name`,
      'key',
    );
  else if (rival !== undefined)
    report(path, `${formatPath(path)}: ${rival} has the same one. Only one can keep the data`);
}

function checkNeeds(service: ServiceSpec, path: DocumentPath, { services }: Spec, report: Report): void {
  for (const [index, name] of (service.needs ?? []).entries()) {
    if (Object.hasOwn(services, name)) continue;
    report([...path, index], `unknown service "${name}"${meantOrKnown(name, Object.keys(services))}`);
  }
}

/** Checks the names in the rollout's settings. */
function checkRollout(spec: Spec, { nodes, ...former }: SpecContext, report: Report): void {
  const { names, sites } = placesIn(nodes);
  for (const [path, rollout] of rolloutSections(spec)) {
    for (const [index, site] of (rollout.order ?? []).entries()) {
      if (sites.includes(site)) continue;
      report([...path, 'order', index], `unknown location "${site}"${meantOrKnown(site, sites)}`);
    }
    const canary = rollout.canary?.nodes;
    for (const [index, name] of (Array.isArray(canary) ? canary : []).entries()) {
      if (names.includes(name)) continue;
      report([...path, 'canary', 'nodes', index], unknownName('node', name, names, former));
    }
  }
}

/** Reports the first node with too many services. Those with a count have no nodes yet. */
function checkServicesOnNodes({ services }: Spec, nodes: readonly NodePlace[], report: Report): void {
  const placed = Object.entries(services).filter(([, { count }]) => count === undefined);
  for (const node of placed.length > mostServicesOnNode ? nodes : []) {
    const own = placed.filter(([, service]) => runsOn(service, node));
    const [name] = own[mostServicesOnNode] ?? [];
    if (name === undefined) continue;
    const found = `node "${node.name}" would run ${own.length} services, but the limit is ${mostServicesOnNode}`;
    report(['services', name], `${found}; move some of them to other nodes`, 'key');
    return;
  }
}

/** Reports a cycle once, where its first service refers to the second. */
function checkCycle({ services }: Spec, report: Report): void {
  const cycle = needsCycle(services);
  const [first = '', second = ''] = cycle ?? [];
  if (cycle === undefined) return;
  const index = services[first]?.needs?.indexOf(second) ?? 0;
  report(['services', first, 'needs', index], `services need each other in a cycle: ${cycle.join(' -> ')}`);
}

function unknownName(
  kind: string,
  name: string,
  known: readonly string[],
  { removed = [], renamed }: Pick<SpecContext, 'removed' | 'renamed'>,
): string {
  if (kind === 'node' && renamed?.has(name))
    return `node "${name}" was renamed to "${renamed.get(name)}"; change it here too`;
  return kind === 'node' && removed.includes(name)
    ? `node "${name}" was removed from the cluster; remove it here too, or enroll a host with that name`
    : `unknown ${kind} "${name}"${meantOrKnown(name, known)}`;
}

function unknownBlueprint(service: ServiceSpec, blueprints: BlueprintSet): string {
  const [name = '', version] = service.blueprint.split('@');
  const known = blueprints.list();
  const versions = known.filter((blueprint) => blueprint.name === name).map((blueprint) => blueprint.version);
  if (versions.length > 0) {
    const pin = service.blueprintVersion === version ? 'blueprintVersion' : `@${version}`;
    return `blueprint "${name}" has no version ${version} here; available: ${versions.join(', ')}. Remove "${pin}", and write only "blueprint: ${name}"`;
  }
  const names = [...new Set(known.map((blueprint) => blueprint.name))];
  return `unknown blueprint "${name}"${meantOrKnown(name, names)}`;
}

function placesIn(nodes: readonly NodePlace[]): Record<'names' | 'sites', readonly string[]> {
  return { names: nodes.map(({ name }) => name), sites: [...new Set(nodes.map(({ site }) => site))] };
}

function checkNodes(
  service: ServiceSpec,
  path: DocumentPath,
  { names, sites }: ReturnType<typeof placesIn>,
  former: SpecContext,
  report: Report,
): void {
  const check = (
    kind: string,
    name: string,
    known: readonly string[],
    place: DocumentPath,
    part: 'key' | 'value',
  ) => {
    if (!known.includes(name)) report(place, unknownName(kind, name, known, former), part);
  };
  if (Array.isArray(service.nodes)) {
    for (const [i, name] of service.nodes.entries())
      check('node', name, names, [...path, 'nodes', i], 'value');
  }
  // The nodes of an autoscaling group may all be gone.
  const { site, labels } = filterOf(service.nodes);
  if (site !== undefined && !labels) check('location', site, sites, [...path, 'nodes', 'site'], 'value');
  for (const site of Object.keys(service.perSite ?? {}))
    check('location', site, sites, [...path, 'perSite', site], 'key');
  for (const name of Object.keys(service.perNode ?? {}))
    check('node', name, names, [...path, 'perNode', name], 'key');
}

/** All places in a service that set parameters. */
function layersOf(service: ServiceSpec, path: DocumentPath): ParamLayer[] {
  return paramLayers(service).map((layer) => ({ ...layer, path: [...path, ...layer.path] }));
}

/** The names of certificates and secrets that may be suggested. */
type StoredNames = Readonly<Record<'certificate' | 'secret', readonly string[]>>;

/** Advice if a refused text is the name of a certificate or a secret; otherwise empty. */
function meantReference(schema: JsonSchema | undefined, value: unknown, stored: StoredNames): string {
  if (schema?.['type'] !== 'string' || schema['enum'] !== undefined || typeof value !== 'string') return '';
  const kinds = schema['secret'] === true ? (['secret'] as const) : (['certificate', 'secret'] as const);
  const kind = kinds.find((one) => stored[one].includes(value));
  return kind === undefined ? '' : `; to use the stored ${kind}, write { ${kind}: ${value} }`;
}

/** Whether parameters are valid depends on nothing else, so those of an unchanged service aren't checked again. */
const verdictOnParams = memoizeByService(() => ({ isValid: false }));

function checkParams(
  service: ServiceSpec,
  blueprint: Blueprint,
  path: DocumentPath,
  stored: StoredNames,
  report: Report,
  isStored = false,
): void {
  const parameters = Object.entries(blueprint.parameters);
  for (const { params, path: layer } of layersOf(service, path)) {
    for (const [key, value] of Object.entries(params)) {
      const [name = key, schema] =
        parameters.find(([own, { formerName }]) => key === own || key === formerName) ?? [];
      const place = [...layer, key];
      if (schema === undefined) {
        const meant = meantOrKnown(key, Object.keys(blueprint.parameters));
        report(place, `unknown parameter "${key}" of blueprint "${blueprint.name}"${meant}`, 'key');
      } else if (Object.hasOwn(params, name) && !isDeepStrictEqual(params[name], value)) {
        const conflict = `"${key}" is the former name of "${name}", and the two have different values`;
        report(place, `${formatPath(layer)}: ${conflict}; remove "${key}"`, 'key');
      } else {
        const mistakes = parameterMistakes(schema, coerceQuoted(schema, value), place);
        for (const mistake of mistakes.length > 0 || isStored
          ? mistakes
          : joinedMistakes(schema, value, place)) {
          const within = mistake.path.slice(place.length);
          const advice = meantReference(schemaAt(schema, within), valueAt(value, within), stored);
          report(mistake.path, mistake.message + advice, mistake.part, problemCode(mistake));
        }
      }
    }
  }
}

function checkLogs(
  { logs = {} }: ServiceSpec,
  blueprint: Pick<Blueprint, 'name' | 'logs'>,
  path: DocumentPath,
  hasController: boolean,
  report: Report,
): void {
  for (const [below, message] of logPolicyMistakes(logs, blueprint, hasController))
    report([...path, ...below], `${formatPath([...path, ...below])}: ${message}`);
}

function checkOffSite({ offSite }: Spec, { secrets, certificates }: SpecContext, report: Report): void {
  if (offSite === undefined) return;
  const name = offSite.secretKey.secret;
  if (certificates === undefined) report(['offSite'], 'offSite needs a controller', 'key');
  else if (!secrets?.names.includes(name))
    report(['offSite', 'secretKey', 'secret'], `unknown secret "${name}"; ${secrets?.howToSet(name)}`);
}

function checkSecrets(
  service: ServiceSpec,
  path: DocumentPath,
  { secrets }: SpecContext,
  report: Report,
): void {
  const known = secrets?.names ?? [];
  for (const reference of serviceSecrets(service)) {
    if (known.includes(reference.name)) continue;
    // No similar name is suggested: taking it would give this service another one's password.
    const hint = secrets?.howToSet(reference.name) ?? 'no secrets exist here';
    report([...path, ...reference.path, 'secret'], `unknown secret "${reference.name}"; ${hint}`);
  }
}

/** Whether each parameter has a value on any node. Overrides can't take a value away. */
const isComplete = memoizeByService((blueprint: Blueprint, service) => {
  const [shared] = resolveOnNodes(blueprint, service, []);
  return Object.keys(blueprint.parameters).every((name) => shared?.params[name] !== undefined);
});

function checkMissing(
  service: ServiceSpec,
  blueprint: Blueprint,
  path: DocumentPath,
  nodes: readonly NodePlace[],
  report: Report,
): void {
  if (isComplete(blueprint, service)) return;
  const placed = nodes.filter((node) => runsOn(service, node));
  const resolved = placed.map((node) => ({ node, params: resolveParams(blueprint, service, node) }));
  for (const [name, schema] of Object.entries(blueprint.parameters)) {
    if (schema.default !== undefined) continue;
    const without = resolved.filter(({ params }) => params[name] === undefined).map(({ node }) => node.name);
    if (without.length === 0) continue;
    const where = without.length === placed.length ? '' : ` on ${without.join(', ')}`;
    const what = `missing parameter "${name}" of blueprint "${blueprint.name}"${where}`;
    report(path, `${what}: ${schema.description}`, 'key', { missing: name });
  }
}
