import type { ListedRoute, OperationInput, ServiceSpec } from '@shoal/common';
import { freeName } from '@shoal/common/recipes';
import {
  type Backend,
  type BalancerParams,
  paramLayers,
  type SiteRoute,
  type VirtualHost,
} from '@shoal/common/routing';
import { ApiError } from '../../data/api/api-error.js';

type SpecEdit = OperationInput<'spec.edit'>['edits'][number];

/** Parameters as the spec has them: without defaults, and with references as mappings. */
export type WrittenParams = BalancerParams & Readonly<Record<string, unknown>>;

/** A virtual host or a route. It has no index, so it means the same after others have changed the spec. */
export type RouteAddress = Pick<ListedRoute, 'hosts' | 'match'>;

/** An error for a change that can't be made. `at`: the key in the spec whose field should show it. */
export function refusal(message: string, at = ''): ApiError {
  return new ApiError({
    code: 'invalid_input',
    reason: 'spec-invalid',
    message,
    problems: [{ message, path: `/${at}` }],
  });
}

/** Whether two values of the spec are written alike. */
export function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** Whether a route is for exactly these requests. */
export function hasMatch(
  { path = '/', exact = false, headers = {} }: SiteRoute,
  match: ListedRoute['match'],
): boolean {
  return path === match?.path && exact === match.exact && isSame(headers, match.headers);
}

/** Collects changes of a load balancer. They apply to `params`, and to each override that replaces the same parameter. */
export class BalancerEditor {
  /** Effects that the user may not expect. */
  readonly warnings: Set<string> = new Set();
  /** Where more clients may get in than before. The user must confirm them. */
  readonly weakenedRules: Set<string> = new Set();
  /** Values by name. */
  readonly newSecrets: Record<string, string> = {};
  /** Changes outside of its parameters. */
  readonly otherEdits: SpecEdit[] = [];
  readonly #layers: readonly { path: string[]; before: WrittenParams; params: WrittenParams }[];

  constructor(name: string, service: ServiceSpec) {
    this.#layers = paramLayers(service).map(({ path, params }) => ({
      path: ['services', name, ...path.map(String)],
      before: params,
      params,
    }));
  }

  /** Without overrides. */
  get params(): WrittenParams {
    return this.#layers[0]?.params ?? {};
  }

  /** Whether `perSite` or `perNode` sets a parameter. */
  isOverridden(key: string): boolean {
    return this.#layers.slice(1).some(({ params }) => key in params);
  }

  /** Changes a parameter. Undefined removes it. */
  update<Key extends string>(
    key: Key,
    change: (value: WrittenParams[Key]) => WrittenParams[Key] | undefined,
  ): void {
    for (const [index, layer] of this.#layers.entries())
      if (index === 0 || key in layer.params)
        layer.params = { ...layer.params, [key]: change(layer.params[key]) };
  }

  /** Changes the virtual host with the first of these names. Undefined removes it. */
  updateSite([host = '']: readonly string[], change: (site: VirtualHost) => VirtualHost | undefined): void {
    const found = this.#layers
      .flatMap(({ params }) => params.sites ?? [])
      .filter(({ hosts }) => hosts.includes(host));
    if (found.length === 0)
      throw refusal(`The spec has no virtual host ${host}. Someone may have removed it`);
    if (!found.every(({ routes = [] }) => routes.every(isLiteral)))
      throw refusal(
        `A route of ${host} has a reference as its path, or a flag in quotes. Use “Change settings”`,
      );
    this.update('sites', (sites) =>
      sites?.flatMap((site) => (found.includes(site) ? (change(site) ?? []) : site)),
    );
  }

  /** Returns the name of an equal backend, or adds it. */
  addBackend(backend: Backend): string {
    const lists = this.#layers.flatMap<Record<string, Backend>>(
      ({ params }, index) => params.backends ?? (index === 0 ? {} : []),
    );
    const names = lists.flatMap((backends) => Object.keys(backends));
    const equal = names.find((name) => lists.every((backends) => isSame(backends[name], backend)));
    const wanted = backend.service ?? backend.servers?.[0]?.address ?? '';
    const name =
      equal ??
      freeName(/^[a-z][a-z0-9-]{0,35}/.exec(wanted.toLowerCase())?.[0] ?? 'server', (one) =>
        names.includes(one),
      );
    this.update('backends', (backends) => ({ ...backends, [name]: backend }));
    return name;
  }

  /** For `spec.edit`. Backends that have lost their last use are removed: they would keep their services in the spec. */
  edits(): SpecEdit[] {
    const had = usedBackends(this.#layers.map(({ before }) => before));
    const has = usedBackends(this.#layers.map(({ params }) => params));
    const isKept = ([name]: [string, Backend]) => has.has(name) || !had.has(name);
    // Shoal doesn't know which backends that text names.
    if (!this.#layers.some(({ params }) => params.extraConfig))
      this.update(
        'backends',
        (backends) => backends && Object.fromEntries(Object.entries(backends).filter(isKept)),
      );
    const own = this.#layers.flatMap(({ path, before, params }) =>
      Object.entries(params)
        .filter(([key, value]) => !isSame(value, before[key]))
        .map(
          ([key, value]): SpecEdit => ({
            op: value === undefined ? 'remove' : 'set',
            path: [...path, key],
            value,
          }),
        ),
    );
    return [...own, ...this.otherEdits];
  }
}

function isLiteral({ path = '/', exact = false, public: isPublic = false }: SiteRoute): boolean {
  return typeof path === 'string' && typeof exact === 'boolean' && typeof isPublic === 'boolean';
}

function usedBackends(value: unknown, found = new Set<string>()): Set<string> {
  if (typeof value !== 'object' || value === null) return found;
  const { backend, split } = value as SiteRoute;
  for (const name of [backend ?? '', ...Object.keys(split ?? {})]) found.add(name);
  for (const member of Object.values(value)) usedBackends(member, found);
  return found;
}

/** The virtual host of an address, and its route or itself, from the first layer of parameters that has it. */
export function writtenAt(
  service: ServiceSpec | undefined,
  { hosts: [host = ''], match }: RouteAddress,
): { site: VirtualHost | undefined; own: SiteRoute | undefined } {
  const site = (service ? paramLayers(service) : [])
    .flatMap(({ params }) => (params as WrittenParams).sites ?? [])
    .find(({ hosts }) => hosts.includes(host));
  return { site, own: match ? site?.routes?.find((route) => hasMatch(route, match)) : site };
}
