/** Collects a recipe's changes to the spec. This module works in browsers. */

import type { NodeSelector, ServiceSpec } from '../../model/spec/spec.js';
import { neighbors } from './neighbors.js';
import { defaultPorts, freePort, takenPorts } from './ports.js';
import type { Answers, Texts } from './question.js';
import { type Addition, freeName, type RecipeContext, type SpecEdit, usedNames } from './recipe.js';
import { canFilter, nodesOn } from './spread.js';

/** The parameters by which the nodes of a service recognize each other. */
export interface PeerIdentity {
  readonly hostname: string;
  readonly certificate: { readonly certificate: string };
}

/**
 * Hands out free names and ports. Certificates and random secrets that no service uses, such as those of a failed
 * attempt, are used again.
 */
export class RecipeBuilder implements Answers {
  readonly name: string;
  readonly nodes: NodeSelector;
  readonly texts: Texts;
  readonly around: RecipeContext;
  readonly notes: string[] = [];
  /** The existing load balancer that gets a virtual host. */
  balancer: string | undefined;
  readonly #edits: SpecEdit[] = [];
  readonly #passwords: Record<string, string> = {};
  /** What this builder has handed out. */
  readonly #ports: Set<number>;
  /** What services use, including the new ones. */
  readonly #secrets: Set<string>;
  readonly #certificates: Set<string>;

  constructor({ name, nodes, texts }: Answers, around: RecipeContext) {
    this.name = name;
    this.nodes = nodes;
    this.texts = texts;
    this.around = around;
    this.#secrets = usedNames(around, 'secret');
    this.#certificates = usedNames(around, 'certificate');
    this.#ports = new Set([texts['tlsPort'], texts['httpPort']].map(Number));
  }

  /** The result. */
  get addition(): Addition {
    return { edits: this.#edits, passwords: this.#passwords, notes: this.notes, balancer: this.balancer };
  }

  set(path: readonly string[], value: unknown): void {
    this.#edits.push({ op: 'set', path, value });
  }

  append(path: readonly string[], value: unknown): void {
    this.#edits.push({ op: 'append', path, value });
  }

  /**
   * Adds a service, whose name is the recipe's and `suffix`. Ports that `params` doesn't set move if they are taken.
   * `publicPorts`: those that must be public although they wouldn't be.
   */
  service(
    suffix: string,
    blueprint: string,
    params: object,
    {
      nodes = this.nodes,
      publicPorts,
      ...more
    }: Partial<Pick<ServiceSpec, 'nodes' | 'needs' | 'publicPorts'>> = {},
  ): void {
    const moved = Object.entries(defaultPorts[blueprint] ?? {}).flatMap(([key, usual]) => {
      const port = key in params ? usual : this.port(usual, usual, nodes);
      return port === usual ? [] : [[key, port]];
    });
    const service = {
      blueprint,
      nodes,
      ...more,
      ...(publicPorts && canFilter(nodesOn(this.around, nodes)) && { publicPorts }),
      params: { ...params, ...Object.fromEntries(moved) },
    };
    this.set(['services', this.name + suffix], service);
  }

  /** Keeps `port` from being handed out. */
  reserve(port: number): void {
    this.#ports.add(port);
  }

  /** Reserves `wanted`, or else the first free port from `next`. */
  port(wanted: number, next: number = wanted, nodes: NodeSelector = this.nodes): number {
    const port = freePort(
      new Set([...takenPorts(neighbors(this.around, nodes)), ...this.#ports]),
      wanted,
      next,
    );
    this.reserve(port);
    return port;
  }

  /** With a random value, unless one was typed. That never replaces a stored one. */
  secret(suffix: string, typed = ''): { secret: string } {
    const { secrets, spec } = this.around;
    const secret = freeName(
      (this.name + suffix).slice(0, 58),
      (name) => this.#secrets.has(name) || (typed !== '' && secrets.includes(name)),
    );
    this.#secrets.add(secret);
    if (typed !== '') this.#passwords[secret] = typed;
    else if (!spec.create?.secrets?.includes(secret)) this.append(['create', 'secrets'], secret);
    return { secret };
  }

  /** From the cluster's CA. With an empty `host`, it is for the nodes' addresses. */
  certificate(suffix: string, host: string): { certificate: string } {
    const known = this.#knownCertificates();
    const certificate =
      known.find(({ hosts, isSpare }) => isSpare && hosts.join() === host)?.name ??
      freeName(
        this.name + suffix,
        (name) => this.#certificates.has(name) || known.some((one) => one.name === name),
      );
    this.#certificates.add(certificate);
    this.set(['create', 'certificates', certificate], { hosts: host ? [host] : [] });
    return { certificate };
  }

  /** The host name is `NAME.internal` with `hostSuffix`, or that of a spare certificate for the same purpose. */
  identity(suffix: string, hostSuffix: string = suffix): PeerIdentity {
    const known = this.#knownCertificates();
    // Any certificate for that host name gives access to the service.
    const isTaken = (stem: string) =>
      known.some(({ hosts, isSpare }) => !isSpare && hosts.includes(`${stem}.internal`));
    const spares = known.flatMap(({ name, hosts }) => {
      // The spec still lists that of a removed service, whose former nodes had keys for it.
      if (this.around.spec.create?.certificates?.[name]) return [];
      const stem = name.slice(0, -suffix.length) + hostSuffix;
      return name.endsWith(suffix) && hosts.join() === `${stem}.internal` && !isTaken(stem) ? stem : [];
    });
    const own = freeName(this.name + hostSuffix, isTaken);
    const hostname = `${known.some(({ hosts }) => hosts.includes(`${own}.internal`)) ? own : (spares[0] ?? own)}.internal`;
    return { hostname, certificate: this.certificate(suffix, hostname) };
  }

  #knownCertificates(): { name: string; hosts: readonly string[]; isSpare: boolean }[] {
    return this.around.certificates.map(({ name, source, hosts }) => ({
      name,
      hosts,
      isSpare: source === 'cluster' && !this.#certificates.has(name),
    }));
  }
}
