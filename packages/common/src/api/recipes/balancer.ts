/** HTTPS for a recipe: a virtual host of an existing load balancer, or a new one. This module works in browsers. */

import type { Backend, BalancerParams } from '../../model/routing/sites.js';
import type { NodeSelector } from '../../model/spec/spec.js';
import {
  type NamedService,
  neighbors,
  newService,
  serviceChoices,
  shareable,
  unitOwner,
} from './neighbors.js';
import { freePort, takenPorts, toPort } from './ports.js';
import type { Question, Texts } from './question.js';
import { freeName, type RecipeContext } from './recipe.js';
import type { RecipeBuilder } from './recipe-builder.js';
import { hasSeveralSites, nodesOn } from './spread.js';

/** The load balancer that a recipe uses. */
export interface Entrance {
  /** Undefined: a new one. */
  readonly shared: NamedService | undefined;
  readonly blueprint: string;
  readonly tlsPort: number | string;
}

function balancers(around: RecipeContext, nodes: NodeSelector = 'all'): NamedService[] {
  return shareable(neighbors(around, nodes), ['haproxy', 'nginx-lb'], ['sites', 'backends']);
}

/** Undefined: it doesn't serve HTTPS yet. */
function httpsPortOf({ params = {} }: NamedService): number | undefined {
  const { tlsPort = 443, tlsCertificate, tlsCertificates = [], sites = [] } = params as BalancerParams;
  return tlsCertificate || tlsCertificates.length > 0 || sites.some(({ tls }) => tls)
    ? Number(tlsPort)
    : undefined;
}

/** The usual port, or the first free one from `high`. */
function publicPort(
  around: RecipeContext,
  beside: readonly NamedService[],
  usual: number,
  high: number,
): number {
  return freePort(takenPorts(beside), around.isOneMachine ? high : usual, high);
}

/** The chosen one, or the one that has the chosen HTTPS port. */
function sharedBalancer(around: RecipeContext, nodes: NodeSelector, texts: Texts): NamedService | undefined {
  const chosen = balancers(around).find(({ name }) => name === texts['balancer']);
  if (chosen === undefined)
    return balancers(around, nodes).find((one) => httpsPortOf(one) === Number(texts['tlsPort']));
  // Without a host name, only a load balancer of its own can serve it.
  return texts['host'] || unitOwner(around, nodes, 'haproxy') ? chosen : undefined;
}

/** The name at which people reach the result. */
export function hostQuestion(around: RecipeContext, nodes: NodeSelector): Question {
  return {
    key: 'host',
    label: 'Host name',
    kind: 'host',
    hint: 'Such as shop.example. Point it to the load balancer’s nodes in your DNS. Empty: a new load balancer answers at their addresses.',
    mistake(host, texts) {
      const shared = host ? undefined : sharedBalancer(around, nodes, texts);
      return (
        shared && `Enter a host name to share ${shared.name}, or choose a new load balancer with other ports`
      );
    },
    at: /\/sites\/\d+\/hosts|^\/create\/certificates\/.*\/hosts|\/publicUrl/,
  };
}

/** Which load balancer, its certificate, and the ports of a new one. */
export function balancerQuestions(around: RecipeContext, nodes: NodeSelector): Question[] {
  const port = (usual: number, high: number): Partial<Question> => ({
    kind: 'port',
    suggested: `${publicPort(around, neighbors(around, nodes), usual, high)}`,
    isRequired: true,
    isAdvanced: balancers(around, nodes).length === 0,
    when: ({ balancer }) => balancer === newService,
  });
  return [
    {
      key: 'balancer',
      label: 'Load balancer',
      kind: 'choice',
      choices: serviceChoices(balancers(around), around, nodes),
      hint: 'A shared one gets a virtual host for the host name, and keeps serving the others.',
      mistake(_, texts) {
        const [haproxy, nginx] = [unitOwner(around, nodes, 'haproxy'), unitOwner(around, nodes, 'nginx')];
        if (!haproxy || !nginx || sharedBalancer(around, nodes, texts)) return undefined;
        return `On these nodes, ${haproxy} uses HAProxy and ${nginx} uses nginx. Share a load balancer, or choose other nodes`;
      },
    },
    {
      key: 'certificate',
      label: 'Certificate',
      kind: 'certificate',
      hint: 'A stored certificate, or by default a new one from the cluster’s CA. Browsers warn about that CA until you import it from the certificate’s page in the console.',
      at: /\/(tls|tlsCertificate)(\/|$)/,
    },
    { ...port(443, 8443), key: 'tlsPort', label: 'HTTPS port', hint: '', at: /-lb\/params\/tlsPort/ },
    {
      ...port(80, 8880),
      key: 'httpPort',
      label: 'HTTP port',
      hint: 'It redirects to HTTPS.',
      at: /-lb\/params\/listenPort/,
    },
  ];
}

/** Reserves the HTTPS port, so call it before the builder hands out others. */
export function chooseEntrance(builder: RecipeBuilder): Entrance {
  const { around, nodes, texts } = builder;
  const shared = sharedBalancer(around, nodes, texts);
  if (shared === undefined) {
    const blueprint = unitOwner(around, nodes, 'haproxy') ? 'nginx-lb' : 'haproxy';
    return { shared, blueprint, tlsPort: newPort(builder, 'tlsPort', 443, 8443) };
  }
  const others = neighbors(around, shared.nodes).filter(({ name }) => name !== shared.name);
  const ownPorts = { ...shared, params: { ...shared.params, tlsPort: 0 } };
  const tlsPort =
    httpsPortOf(shared) ??
    Number(shared.params?.['tlsPort'] ?? publicPort(around, [...others, ownPorts], 443, 8443));
  builder.reserve(tlsPort);
  return { shared, blueprint: shared.blueprint, tlsPort };
}

function newPort(builder: RecipeBuilder, key: string, usual: number, high: number): number | string {
  const typed = builder.texts[key];
  return typed ? toPort(typed) : builder.port(builder.around.isOneMachine ? high : usual, high);
}

/** Sends the host name's requests to the main service, which the builder must have already. */
export function expose(
  builder: RecipeBuilder,
  { shared, blueprint, tlsPort }: Entrance,
  target: Backend,
): void {
  const { name, around } = builder;
  const { host = '', certificate, balancer = newService } = builder.texts;
  const tls = certificate ? { certificate } : builder.certificate('', host);
  const { checkPath, checkPort: _, ...unchecked } = target;
  const backend = { service: name, ...(blueprint === 'haproxy' ? target : unchecked) };
  if (shared !== undefined) {
    const params = ['services', shared.name, 'params'];
    const { backends = {}, tlsPort: present = 443 } = (shared.params ?? {}) as BalancerParams;
    const key = freeName(name, (one) => Object.hasOwn(backends, one));
    builder.set([...params, 'backends', key], backend);
    builder.append([...params, 'sites'], { hosts: host ? [host] : [], tls, backend: key });
    if (Number(present) !== tlsPort) builder.set([...params, 'tlsPort'], tlsPort);
    builder.balancer = shared.name;
    return;
  }
  if (balancer && balancer !== newService)
    builder.notes.push(
      `Sharing ${balancer} needs a host name. Without one, ${name}-lb is added on port ${tlsPort}.`,
    );
  builder.service('-lb', blueprint, {
    // With a name, nothing answers at the nodes' addresses. That would be a way around the site's access rules.
    ...(!host && { service: name, backendPort: target.port, ...('checkPath' in backend && { checkPath }) }),
    listenPort: newPort(builder, 'httpPort', 80, 8880),
    tlsPort,
    tlsCertificate: tls,
    ...(hasSeveralSites(nodesOn(around, builder.nodes)) && { preferSite: true }),
    ...(around.isOneMachine && { listenOn: 'node', adminPort: builder.port(9181) }),
    ...(host && { backends: { [name]: backend }, sites: [{ hosts: [host], tls, backend: name }] }),
  });
}
