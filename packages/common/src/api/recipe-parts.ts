/** What recipes consist of. This module works in browsers. */

import { runsOn } from '../model/manifest/resolve-params.js';
import type { NodeSelector, ServiceSpec, Spec } from '../model/spec/spec.js';
import type { ChangeOperations } from './operations/change-operations.js';
import type { NodeView } from './views/node-views.js';

/** One change of the spec. */
export type SpecEdit = ChangeOperations['spec.edit']['input']['edits'][number];

/** What a recipe must know about the cluster. */
export interface RecipeContext {
  readonly spec: Pick<Spec, 'services' | 'create' | 'rollout' | 'signingKeys'>;
  /** The names that are stored. A recipe never replaces one. */
  readonly secrets: readonly string[];
  readonly certificates: readonly string[];
  /** The nodes share a machine, as in the demo. Each needs its own address, and ports that don't need root. */
  readonly isOneMachine: boolean;
  /** The cluster's nodes. Default: they aren't known. */
  readonly nodes?: readonly Pick<NodeView, 'name' | 'site' | 'facts'>[];
  /** The console's address, if the user may set up its single sign-on. */
  readonly consoleUrl?: string | undefined;
}

/** `isOneMachine` for the nodes of a cluster. */
export function shareOneMachine(nodes: readonly { readonly address: string }[]): boolean {
  return nodes.length > 0 && nodes.every(({ address }) => address.startsWith('127.'));
}

/** Where a recipe runs unless the user chooses. A database needs a majority, so it starts with three nodes or one. */
export function suggestedNodes(
  { needsNames }: Recipe,
  nodes: readonly { readonly name: string }[],
): 'all' | string[] {
  return needsNames ? nodes.slice(0, nodes.length < 3 ? 1 : 3).map(({ name }) => name) : 'all';
}

/** One thing that a recipe asks for. */
export interface Question {
  readonly key: string;
  readonly label: string;
  readonly hint: string;
  /**
   * Default: a line of text. `certificate`: the name of a stored one, or empty for a new one. `flag`: `yes` or empty.
   * `nodes`: see `chosenNodes`.
   */
  readonly kind?: 'lines' | 'password' | 'certificate' | 'flag' | 'nodes';
  /** Otherwise it isn't asked, and has no answer. */
  readonly when?: (texts: Answers['texts']) => boolean;
  readonly suggested?: string;
  readonly isRequired?: boolean;
  /** What is wrong with an answer that the controller doesn't check. */
  readonly mistake?: (text: string) => string | undefined;
  /** Matches the paths of the spec's problems that this answer causes. */
  readonly at?: RegExp;
}

/** `name` is that of the main service, and the start of all other names. */
export interface Answers {
  readonly name: string;
  readonly nodes: NodeSelector;
  /** By the keys of the questions. */
  readonly texts: Readonly<Record<string, string>>;
}

/** What a recipe makes of its answers. */
export interface Addition {
  readonly edits: readonly SpecEdit[];
  /** The passwords that the user chose, by the names of their secrets. Store them before the plan. */
  readonly passwords?: Readonly<Record<string, string>>;
}

/** Several services that work together. */
export interface Recipe {
  readonly id: string;
  readonly title: string;
  readonly description: string;
  /** The suggested name. */
  readonly name: string;
  /** What its services append to the name. */
  readonly suffixes: readonly string[];
  /** The suffix of the service at whose addresses people reach the result. Default: `-lb`. */
  readonly entrance?: string;
  /** It has a database, whose nodes must be named. */
  readonly needsNames?: boolean;
  questions(around: RecipeContext): readonly Question[];
  add(answers: Answers, around: RecipeContext): Addition;
}

/** The answer to a question of the kind `nodes`. Its text is JSON, or empty for the recipe's own nodes. */
export function chosenNodes({ nodes, texts }: Answers, key: string): NodeSelector {
  return texts[key] ? (JSON.parse(texts[key]) as NodeSelector) : nodes;
}

/** Why a recipe can't use this name. Undefined: it can. */
export function recipeNameMistake(
  { suffixes }: Recipe,
  name: string,
  { spec }: RecipeContext,
): string | undefined {
  // It also becomes part of the names of a user, a database, secrets and certificates.
  if (!/^[a-z]([a-z0-9-]{0,22}[a-z0-9])?$/.test(name))
    return "Use up to 24 characters from a-z, 0-9 and '-'. Start with a letter, and don't end with '-'";
  const taken = suffixes.map((suffix) => name + suffix).find((one) => Object.hasOwn(spec.services, one));
  return taken && `The service ${taken} exists already`;
}

/** `wanted`, with a number if it is taken. */
export function freeName(wanted: string, taken: readonly string[]): string {
  let name = wanted;
  for (let number = 2; taken.includes(name); number += 1) name = `${wanted}-${number}`;
  return name;
}

/** The first port from `wanted` that no service mentions. The plan finds conflicts with blueprints' defaults. */
export function freePort(wanted: number, { spec }: RecipeContext): number {
  const mentioned = new Set(JSON.stringify(spec.services).match(/\d+/g));
  let port = wanted;
  while (mentioned.has(String(port))) port += 1;
  return port;
}

/** Other text stays as it is, so that the controller reports it. */
export function toPort(text = ''): number | string {
  return /^\d{1,5}$/.test(text) ? Number(text) : text;
}

/** Adds a service. */
export function setService(
  name: string,
  blueprint: string,
  nodes: NodeSelector,
  params: object,
  needs?: readonly string[],
): SpecEdit {
  return {
    op: 'set',
    path: ['services', name],
    value: { blueprint, nodes, ...(needs && { needs }), params },
  };
}

/** Lets only load balancers reach the main service, if all its nodes can enforce that. */
export function onlyForBalancers({ name, nodes }: Answers, around: RecipeContext): SpecEdit[] {
  const own = (around.nodes ?? []).filter((node) => runsOn({ nodes }, node));
  if (own.length === 0 || own.some(({ facts }) => facts['firewall'] === undefined)) return [];
  return [{ op: 'set', path: ['services', name, 'reachableFrom'], value: 'balancers' }];
}

/** Has the revision create these secrets, with random values. */
export function createSecrets(names: readonly string[], { spec }: RecipeContext): SpecEdit[] {
  return names
    .filter((name) => !spec.create?.secrets?.includes(name))
    .map((value) => ({ op: 'append', path: ['create', 'secrets'], value }));
}

/** Has the revision create a certificate from the cluster's CA. */
export function createCertificate(name: string, hosts: readonly string[]): SpecEdit {
  return { op: 'set', path: ['create', 'certificates', name], value: { hosts } };
}

/** The name at which people reach the result. */
export const hostQuestion: Question = {
  key: 'host',
  label: 'Host name',
  hint: 'Such as shop.example. Point it to the nodes in your DNS. Empty: use the addresses of the nodes.',
  at: /\/sites\/\d+\/hosts|^\/create\/certificates\/.*\/hosts/,
};

/** The certificate and the ports of the load balancer. */
export function balancerQuestions(around: RecipeContext): Question[] {
  const suggest = (usual: number, high: number) => `${around.isOneMachine ? freePort(high, around) : usual}`;
  return [
    {
      key: 'certificate',
      label: 'Certificate',
      kind: 'certificate',
      hint: 'Browsers warn about the cluster’s CA until you import it. The certificate’s page has it.',
      at: /\/(tls|tlsCertificate)(\/|$)/,
    },
    {
      key: 'tlsPort',
      label: 'HTTPS port',
      hint: '',
      suggested: suggest(443, 8443),
      isRequired: true,
      at: /\/params\/tlsPort/,
    },
    {
      key: 'httpPort',
      label: 'HTTP port',
      hint: 'It redirects to HTTPS.',
      suggested: suggest(80, 8880),
      isRequired: true,
      at: /-lb\/params\/listenPort/,
    },
  ];
}

/** Pinned versions are left out: they may not know sites. */
function balancers({ spec }: RecipeContext): [name: string, service: ServiceSpec][] {
  return Object.entries(spec.services).filter(([, { blueprint }]) => /^(haproxy|nginx-lb)$/.test(blueprint));
}

/** The parameter `adminPort` for a new load balancer, if its default may be taken. */
export function adminPort(around: RecipeContext): { adminPort?: number } {
  return around.isOneMachine || balancers(around).length > 0 ? { adminPort: freePort(9181, around) } : {};
}

function mayOverlap(a: NodeSelector, b: NodeSelector): boolean {
  if (Array.isArray(a) && Array.isArray(b)) return a.some((node) => b.includes(node));
  const [first, second] = [a, b].map((one) =>
    typeof one === 'object' && 'site' in one ? one.site : undefined,
  );
  return first === undefined || second === undefined || first === second;
}

/** The load balancer that serves HTTPS on the chosen port and nodes already. */
function balancerOnPort({ nodes, texts }: Answers, around: RecipeContext): [string, ServiceSpec] | undefined {
  return balancers(around).find(([, service]) => {
    const { tlsPort = 443, tlsCertificate, sites } = service.params ?? {};
    const hasHttps = Boolean(tlsCertificate) || (Array.isArray(sites) && sites.some(({ tls }) => tls));
    return hasHttps && Number(tlsPort) === toPort(texts['tlsPort']) && mayOverlap(nodes, service.nodes);
  });
}

/** The existing load balancer to which a recipe's edits add a site. Undefined: none. */
export function joinedBalancer(edits: readonly SpecEdit[]): string | undefined {
  return edits.find(({ op, path }) => op === 'append' && path.at(-1) === 'sites')?.path[1];
}

/** HTTPS in front of the main service's `port`: a site of the load balancer that has the port, or a new HAProxy. */
export function balancer(answers: Answers, around: RecipeContext, port: number | string): SpecEdit[] {
  const { name, nodes, texts } = answers;
  const { host, certificate: stored, tlsPort, httpPort } = texts;
  const hosts = host ? [host] : [];
  const certificate = stored || freeName(name, around.certificates);
  const others = [
    ...onlyForBalancers(answers, around),
    ...(stored ? [] : [createCertificate(certificate, hosts)]),
  ];
  const [shared, service] = balancerOnPort(answers, around) ?? [];
  if (shared !== undefined) {
    const params = ['services', shared, 'params'];
    const backend = freeName(name, Object.keys(service?.params?.['backends'] ?? {}));
    return [
      { op: 'set', path: [...params, 'backends', backend], value: { service: name, port } },
      { op: 'append', path: [...params, 'sites'], value: { hosts, tls: { certificate }, backend } },
      ...others,
    ];
  }
  return [
    setService(`${name}-lb`, 'haproxy', nodes, {
      // With a name, nothing answers at the nodes' addresses. That would be a way around the site's access rules.
      ...(!host && { service: name, backendPort: port }),
      listenPort: toPort(httpPort),
      tlsPort: toPort(tlsPort),
      tlsCertificate: { certificate },
      ...(around.isOneMachine && { listenOn: 'node' }),
      ...adminPort(around),
      ...(host && {
        backends: { [name]: { service: name, port } },
        sites: [{ hosts, tls: { certificate }, backend: name }],
      }),
    }),
    ...others,
  ];
}
