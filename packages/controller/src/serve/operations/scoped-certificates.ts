import type { CertificateView } from '@shoal/common';
import { outsideScope } from '../../changes/scopes/outside-scope.js';
import type { Reach } from '../../changes/scopes/reach.js';
import { scopedCertificate } from '../../changes/scopes/scoped-views.js';
import type { OperationParts } from './parts.js';
import { withScopedHint } from './scoped-hints.js';

/** The certificates that a caller with a scope may see and change. The rules are those of secrets. */
export function scopedCertificates(
  { certificates, scopes }: OperationParts,
  reach: Reach,
): OperationParts['certificates'] {
  const { caller } = reach;
  const show = (view: CertificateView): CertificateView => scopedCertificate(view, reach);
  const check = (name: string, isRestore?: boolean) => (): Promise<void> =>
    scopes.checkCertificate(name, caller, isRestore);
  return {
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
  };
}

/** A caller with a scope may follow the renewals that it may start. */
export function scopedAcme(parts: OperationParts, reach: Reach): OperationParts['acme'] {
  const { acme, certificates, scopes } = parts;
  const { caller } = reach;
  return {
    order() {
      throw outsideScope(caller, "the cluster's ACME account");
    },
    async *follow(name, signal) {
      await scopes.checkCertificate(name, caller);
      // The first order of a name is someone else's, and has no certificate yet.
      await certificates.get(name).catch(async (thrown: unknown) => {
        throw await withScopedHint(
          thrown,
          { name },
          { ...parts, certificates: scopedCertificates(parts, reach) },
        );
      });
      yield* acme.follow(name, signal);
    },
  };
}
