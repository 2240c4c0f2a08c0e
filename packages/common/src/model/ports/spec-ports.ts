import { isIPv6 } from 'node:net';
import { getOrAdd } from '../../base/maps.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { Blueprint, PortDefinition } from '../blueprint/blueprint.js';
import { type NodePlace, resolveParams } from '../manifest/resolve-params.js';
import { withReferencesAsText } from '../references/parameters.js';
import { memoizeByService } from '../spec/intern-services.js';
import type { ServiceSpec } from '../spec/spec.js';
import { evaluateCondition } from '../template/condition.js';
import { orderVariables } from '../template/order-variables.js';
import { renderTemplate } from '../template/render-template.js';
import { usedVariables } from '../template/used-variables.js';
import { type ListeningPort, renderPortEntry } from './listening-port.js';

/** A node with its address, if known. */
export interface NodeWithAddress extends NodePlace {
  /** The host part of its gossip address. Default: unknown. */
  readonly address?: string;
}

/** A port of a service with its definition in the blueprint. */
export interface SpecPort extends ListeningPort {
  readonly definition: PortDefinition;
}

/** Placeholders for a node's own address, so that nodes with otherwise equal ports are rendered only once. */
const placeholders = { v4: '192.0.2.1', v6: '2001:db8::1' } as const;

/** The kind of a node's address. */
export function familyOf({ address }: NodeWithAddress): 'none' | 'v4' | 'v6' {
  if (address === undefined) return 'none';
  return isIPv6(address) ? 'v6' : 'v4';
}

/** Finds the ports that a service of a spec uses on nodes, without asking the nodes. */
export class SpecPorts {
  readonly #name: string;
  readonly #service: ServiceSpec;
  readonly #blueprint: Blueprint;
  readonly #known = new Map<string, readonly SpecPort[]>();
  /** Whether a port has used a node's name or site so far. */
  isPerNode = false;

  constructor(name: string, service: ServiceSpec, blueprint: Blueprint) {
    this.#name = name;
    this.#service = service;
    this.#blueprint = blueprint;
  }

  /** Ports that depend on facts of the host, or on an address that isn't known, are left out. */
  async on(node: NodeWithAddress, supervisor: 'systemd' | 'process'): Promise<readonly SpecPort[]> {
    const { perSite = {}, perNode = {} } = this.#service;
    const family = familyOf(node);
    const site = Object.hasOwn(perSite, node.site) ? node.site : null;
    const key = JSON.stringify([supervisor, family, site, Object.hasOwn(perNode, node.name) && node.name]);
    const placeholder = placeholders[family === 'none' ? 'v4' : family];
    let ports = this.#known.get(key);
    if (ports === undefined) {
      let isShared = true;
      const about = {
        address: placeholder,
        listenAddress: placeholder,
        get name() {
          isShared = false;
          return node.name;
        },
        get site() {
          isShared = false;
          return node.site;
        },
      };
      ports = await this.#render(node, { node: about, supervisor });
      if (isShared) this.#known.set(key, ports);
      else this.isPerNode = true;
    }
    const { address } = node;
    if (address === undefined) return ports.filter((port) => port.address !== placeholder);
    return ports.map((port) => (port.address === placeholder ? { ...port, address } : port));
  }

  async #render(node: NodePlace, facts: Readonly<Record<string, unknown>>): Promise<readonly SpecPort[]> {
    const params = withReferencesAsText(this.#blueprint, resolveParams(this.#blueprint, this.#service, node));
    return renderKnownPorts(this.#blueprint, { ...facts, params, service: { name: this.#name } });
  }
}

const portsByName = memoizeByService(() => new Map<string, SpecPorts>());

/** The `SpecPorts` that all specs with this service share, so that only a changed service is rendered. */
export function sharedSpecPorts(name: string, service: ServiceSpec, blueprint: Blueprint): SpecPorts {
  return getOrAdd(portsByName(blueprint, service), name, () => new SpecPorts(name, service, blueprint));
}

type PortTemplates = Pick<Blueprint, 'ports' | 'variables'>;

/** All services with the same blueprint share them. */
const namesByPort = memoizeByIdentity(({ ports = [], variables = {} }: PortTemplates) =>
  Promise.all(
    ports.map(async (definition) => ({
      definition,
      used: await usedNames(textsOfPort(definition), variables),
    })),
  ),
);

/** Renders the ports that depend on nothing but the `known` variables. */
export async function renderKnownPorts(
  blueprint: PortTemplates,
  known: Readonly<Record<string, unknown>>,
): Promise<readonly SpecPort[]> {
  const context = { ...known };
  const { variables = {} } = blueprint;
  const ports = await namesByPort(blueprint);
  for (const name of await orderVariables(variables)) {
    if (!ports.some(({ used }) => used.has(name))) continue;
    const text = await renderTemplate(variables[name] ?? '', name, context).catch(() => undefined);
    if (text !== undefined) context[name] = text;
  }
  const renderer = {
    text: (template: string, name: string) => renderTemplate(template, name, context),
    holds: async (condition: string | undefined) =>
      condition === undefined || (await evaluateCondition(condition, context)),
  };
  const rendered: SpecPort[] = [];
  for (const { definition, used } of ports) {
    // Conditions treat missing values as false, which would be a guess here.
    if ([...used].some((name) => !Object.hasOwn(context, name))) continue;
    const found = await renderPortEntry(definition, renderer).catch(() => []);
    rendered.push(...found.map((port) => ({ ...port, definition })));
  }
  return rendered;
}

/** The templates of a port, including its condition. */
export function textsOfPort({ port, address = '', when }: PortDefinition): readonly string[] {
  return [String(port), address, when === undefined ? '' : `{% if ${when} %}{% endif %}`];
}

/**
 * The root names of all variables in these texts, including those used indirectly through the blueprint's
 * `variables`.
 */
async function usedNames(
  texts: readonly string[],
  variables: Readonly<Record<string, string>>,
): Promise<ReadonlySet<string>> {
  const names = new Set<string>();
  const queue = [...texts];
  for (let text = queue.pop(); text !== undefined; text = queue.pop()) {
    for (const { path } of await usedVariables(text)) {
      const [name = ''] = path;
      if (names.has(name)) continue;
      names.add(name);
      if (Object.hasOwn(variables, name)) queue.push(variables[name] ?? '');
    }
  }
  return names;
}
