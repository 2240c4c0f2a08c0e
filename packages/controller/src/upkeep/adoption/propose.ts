import { isDeepStrictEqual } from 'node:util';
import {
  type AdoptedProgram,
  editYamlAsync,
  type FoundProgram,
  type NodePlace,
  parseSpecAsync,
  replaceReferences,
  runsOn,
  type ServiceSpec,
  secretReferences,
} from '@shoal/common';
import type { Vault } from '../../records/vault/vault.js';

/** What a proposal depends on besides the spec. */
export interface ProposalContext {
  readonly node: NodePlace;
  readonly vault: Pick<Vault, 'holds'>;
}

/** A spec with adopted programs. */
export interface Proposal {
  readonly spec: string;
  readonly programs: readonly AdoptedProgram[];
  /** Secrets that have to be stored, by name. */
  readonly secrets: Readonly<Record<string, string>>;
}

type Services = Readonly<Record<string, ServiceSpec>>;

/** Whether a service is an adoption of this program and unit. */
function adopts({ blueprint, params }: ServiceSpec, { program, unit }: FoundProgram): boolean {
  return (
    blueprint.split('@')[0] === `adopted-${program}` && (params?.['unit'] ?? `${program}.service`) === unit
  );
}

/** Adds the programs to the text of a spec, and keeps its comments. */
export async function propose(
  spec: string,
  found: readonly FoundProgram[],
  context: ProposalContext,
): Promise<Proposal> {
  let proposal: Proposal = { spec, programs: [], secrets: {} };
  for (const program of found) proposal = await add(proposal, program, context);
  return proposal;
}

async function add(
  before: Proposal,
  found: FoundProgram,
  { node, vault }: ProposalContext,
): Promise<Proposal> {
  const { program, unit, files } = found;
  const { services } = await parseSpecAsync(before.spec, 'cluster.yaml');
  const adoptions = Object.entries(services).filter(([, service]) => adopts(service, found));
  // The spec already has this node if an earlier adoption was refused.
  const [earlier, refused] = adoptions.find(([, service]) => runsOn(service, node)) ?? [];
  const others = (nodesOf(refused) ?? []).filter((name) => name !== node.name);
  const summary = { program, unit, files: Object.keys(files) };
  const [twin, same] =
    adoptions.find(([name, service]) => name === (earlier ?? name) && isSame(service, found, vault)) ?? [];
  if (twin !== undefined) {
    const changes = { [`services.${twin}.nodes`]: [...new Set([...(nodesOf(same) ?? []), node.name])] };
    const secrets = [...secretReferences(same?.params)].map(({ name }) => name);
    return {
      ...before,
      spec: await editYamlAsync(before.spec, changes),
      programs: [...before.programs, { ...summary, service: twin, joins: true, secrets }],
    };
  }
  const isAlone = earlier !== undefined && nodesOf(refused)?.length === 1;
  const service = isAlone ? earlier : freeName(program, (name) => !Object.hasOwn(services, name));
  const named = Object.entries(found.secrets).map(([key, value]) => {
    const name = freeName(
      `${service.toLowerCase().slice(0, 45)}.${key}`,
      (one) => vault.holds(one, value) !== false,
    );
    return { key, name, value };
  });
  const missing = named.filter(({ name, value }) => !vault.holds(name, value));
  const references = Object.fromEntries(named.map(({ key, name }) => [key, { secret: name }]));
  return {
    spec: await editYamlAsync(before.spec, {
      ...(others.length === 0 ? {} : { [`services.${earlier}.nodes`]: others }),
      ...definition(services, service, node.name, found, references),
    }),
    programs: [
      ...before.programs,
      { ...summary, service, joins: false, secrets: named.map(({ name }) => name) },
    ],
    secrets: { ...before.secrets, ...Object.fromEntries(missing.map(({ name, value }) => [name, value])) },
  };
}

/** The change to the spec that defines a service. */
function definition(
  services: Services,
  name: string,
  node: string,
  { program, unit, monitoring, files }: FoundProgram,
  secrets: object,
): Record<string, unknown> {
  const params = Object.entries({ unit, ...monitoring, secrets, files }).filter(
    ([, value]) => Object.keys(value).length > 0,
  );
  const service = { blueprint: `adopted-${program}`, nodes: [node], params: Object.fromEntries(params) };
  // Within `services: {}`, each file would be written as one line.
  return Object.keys(services).length === 0
    ? { services: { [name]: service } }
    : { [`services.${name}`]: service };
}

function nodesOf(service: ServiceSpec | undefined): readonly string[] | undefined {
  return Array.isArray(service?.nodes) ? service.nodes : undefined;
}

function isSame(service: ServiceSpec, found: FoundProgram, vault: ProposalContext['vault']): boolean {
  if (nodesOf(service) === undefined || service.perSite !== undefined) return false;
  const { files, secrets = {} } = replaceReferences(
    service.params ?? {},
    ({ name }) => Object.values(found.secrets).find((value) => vault.holds(name, value)) ?? '',
  );
  return isDeepStrictEqual([files, secrets], [found.files, found.secrets]);
}

/** `name`, or else `name-2`, `name-3`, ... */
function freeName(name: string, isFree: (name: string) => boolean): string {
  let candidate = name;
  for (let number = 2; !isFree(candidate); number++) candidate = `${name}-${number}`;
  return candidate;
}
