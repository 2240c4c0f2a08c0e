import type { CertificateView } from '@shoal/common';
import { type Caller, outsideScope } from '../../base/callers/outside-scope.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { OperationDeps } from './operations.js';

/** Decides which certificates a caller may use and change. */
export interface CertificateScopes {
  checkCertificate(name: string, caller: Caller, isRestore?: boolean): Promise<void>;
  usableCertificates(all: readonly CertificateView[], caller: Caller): Promise<readonly CertificateView[]>;
}

/** The certificates that a caller with a scope may see and change. The rules are those of secrets. */
export function scopedCertificates(
  {
    certificates,
    authorities,
    acme,
    certificateDelivery,
    scopes,
  }: OperationDeps & { readonly scopes: CertificateScopes },
  scope: ResolvedScope,
): OperationDeps {
  const { caller } = scope;
  const show = (view: CertificateView): CertificateView => scopedCertificate(view, scope);
  const check = (name: string, isRestore?: boolean) => (): Promise<void> =>
    scopes.checkCertificate(name, caller, isRestore);
  return {
    authorities,
    certificateDelivery,
    certificates: {
      list: async () => (await scopes.usableCertificates(await certificates.list(), caller)).map(show),
      async get(name) {
        const [usable] = await scopes.usableCertificates([await certificates.get(name)], caller);
        if (usable === undefined) throw outsideScope(caller, `certificate ${name}`);
        return show(usable);
      },
      add: async (input, actor) => show(await certificates.add(input, actor, check(input.name))),
      issue: () => Promise.reject(outsideScope(caller, "the cluster's CA")),
      renew: async (input, actor) =>
        show(await certificates.renew(input, actor, check(input.name, input.previous))),
      remove: (input, actor) => certificates.remove(input, actor, check(input.name)),
    },
    acme: {
      order() {
        throw outsideScope(caller, "the cluster's ACME account");
      },
      // A caller may follow the renewals that it may start.
      async *follow(name, signal) {
        await scopes.checkCertificate(name, caller);
        // The first order of a name is someone else's, and has no certificate yet.
        await certificates.get(name);
        yield* acme.follow(name, signal);
      },
    },
  };
}

/** A certificate with only the services and nodes in the scope. */
function scopedCertificate(certificate: CertificateView, scope: ResolvedScope): CertificateView {
  const usedBy = certificate.usedBy
    .map(({ service, nodes }) => ({ service, nodes: nodes.filter((node) => scope.has(node, service)) }))
    .filter(({ nodes }) => nodes.length > 0);
  const nodes = certificate.nodes
    .filter(({ node }) => usedBy.some((use) => use.nodes.includes(node)))
    // The problem may quote a service outside the scope.
    .map((state) => {
      const users = certificate.usedBy.filter((use) => use.nodes.includes(state.node));
      return users.every(({ service }) => scope.has(state.node, service)) ? state : { ...state, problem: '' };
    });
  return { ...certificate, usedBy, nodes };
}
