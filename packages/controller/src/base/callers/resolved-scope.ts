import { inScope, type Scope, scopeListHas } from '@shoal/common';
import { type Caller, outsideScope } from './outside-scope.js';

/** Where nodes are, and what they run. */
export interface ClusterLayout {
  /** Undefined: there is no such node. */
  siteOf(node: string): string | undefined;
  /** Whether a node runs a service, or should. */
  runs(node: string, service: string): boolean;
}

/** What a request names. */
interface Named {
  readonly node?: string | undefined;
  readonly site?: string | undefined;
  readonly service?: string | undefined;
}

/** The nodes and services in a caller's scope. It follows the cluster, so streams can keep it. */
export class ResolvedScope {
  readonly caller: Caller;
  readonly scope: Scope;
  readonly #layout: ClusterLayout;

  constructor(caller: Caller, layout: ClusterLayout) {
    this.caller = caller;
    this.scope = caller.scope ?? {};
    this.#layout = layout;
  }

  /** Whether a service on a node is in the scope. Without `service`: the whole node. */
  has(node: string, service?: string): boolean {
    return inScope(this.scope, { site: this.#layout.siteOf(node), service });
  }

  /** Whether a node is at one of the scope's sites. */
  hasSiteOf(node: string): boolean {
    return scopeListHas(this.scope.sites, this.#layout.siteOf(node));
  }

  /** Whether a node, or at least one of its services, is in the scope. */
  touches(node: string): boolean {
    return (
      this.hasSiteOf(node) &&
      (this.scope.services?.some((service) => this.#layout.runs(node, service)) ?? true)
    );
  }

  /**
   * Checks the names in a request. Unknown nodes pass, so that the operation reports them.
   * @throws ShoalError `permission_denied`
   */
  check({ node, site, service }: Named): void {
    if (service !== undefined && !scopeListHas(this.scope.services, service))
      throw outsideScope(this.caller, `service ${service}`);
    if (site !== undefined && !scopeListHas(this.scope.sites, site))
      throw outsideScope(this.caller, `location ${site}`);
    if (node === undefined) return;
    const at = this.#layout.siteOf(node);
    if (at !== undefined && !this.touches(node))
      throw outsideScope(this.caller, `node ${node} (location ${at})`);
  }

  /**
   * Checks a change of a service on a node. Without `service`: of the whole node.
   * @throws ShoalError `permission_denied`
   */
  checkChange(node: string, service: string | undefined): void {
    this.check({ node, service });
    const { services } = this.scope;
    if (service !== undefined || services === undefined) return;
    throw outsideScope(this.caller, `the whole node ${node}`, `Name a service: --service ${services[0]}`);
  }
}
