import type { DocumentPath } from '../../base/config/yaml-document.js';
import { listed } from '../../base/text/listed.js';
import { utcTime } from '../../base/time/utc-time.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { type NodePlace, resolveEachLayer, resolveOnNodes } from '../manifest/resolve-params.js';
import {
  certificatePlaces,
  certificateReferences,
  type SpecCertificateUse,
  usesCertificates,
} from '../references/certificate-references.js';
import type { ServiceSpec } from '../spec/spec.js';
import type { CertificateView } from './certificate-views.js';
import { coversHost } from './covers-host.js';

/** A certificate that a spec can refer to. */
export interface KnownCertificate {
  readonly name: string;
  readonly source: CertificateView['source'];
  readonly hosts: readonly string[];
  /** When it expires, in ms since the epoch; null if each node has its own. */
  readonly notAfter: number | null;
}

/** What references to certificates are checked against. */
export interface CertificateContext {
  readonly known: readonly KnownCertificate[];
  /** Names that must not be suggested. They aren't checked either: the author can't add a use. Default: none. */
  readonly hidden?: ReadonlySet<string> | undefined;
  /** In ms since the epoch. */
  readonly now: number;
  /** The uses in the running revision. */
  readonly running: readonly SpecCertificateUse[];
}

/** A problem with a reference to a certificate. */
export interface CertificateFinding {
  /** The path within the service. */
  readonly path: DocumentPath;
  readonly message: string;
  /** It must not block a change: the running revision has the same problem, or it is about a `fallback`. */
  readonly isWarning: boolean;
}

/** A service of a spec, and the nodes of the cluster. */
export interface ServiceInCluster {
  readonly name: string;
  readonly service: ServiceSpec;
  readonly blueprint: Blueprint;
  readonly nodes: readonly NodePlace[];
}

/**
 * Finds a service's references to certificates that are unknown, expired, or for other host names. Without
 * `certificates` there is no controller, and every reference is a problem.
 */
export function certificateFindings(
  { name: serviceName, service, blueprint, nodes }: ServiceInCluster,
  certificates: CertificateContext | undefined,
): CertificateFinding[] {
  if (!usesCertificates(blueprint, service)) return [];
  const running = certificates?.running.filter((use) => use.service === serviceName) ?? [];
  const findings = new Map<string, CertificateFinding>();
  const add = (path: DocumentPath, message: string | undefined, isWarning: boolean) => {
    if (message !== undefined) findings.set(JSON.stringify([path, message]), { path, message, isWarning });
  };
  const known = (name: string | undefined) => certificates?.known.find((one) => one.name === name);
  for (const { params, sourceOf } of resolveEachLayer(blueprint, service)) {
    for (const { path, name } of certificateReferences(blueprint, params)) {
      const isRunning = known(name) !== undefined && running.some((use) => use.name === name);
      add([...sourceOf(path), 'certificate'], unusable(name, certificates), isRunning);
    }
  }
  for (const { params, sourceOf } of resolveOnNodes(blueprint, service, nodes)) {
    for (const { path, name, hosts, fallback } of certificatePlaces(blueprint, params)) {
      const certificate = known(name ?? fallback?.name);
      if (certificate === undefined || certificates?.hidden?.has(certificate.name)) continue;
      const missing = hosts.filter((host) => !coversHost(certificate.hosts, host));
      if (missing.length === 0) continue;
      const before = running.flatMap((use) => (use.name === name ? use.hosts : []));
      const isRunning = missing.every((host) => before.includes(host));
      const message = forOtherHosts(certificate, missing, fallback?.parameter);
      if (fallback === undefined) add([...sourceOf(path), 'certificate'], message, isRunning);
      else add(sourceOf(path), message, true);
    }
  }
  return [...findings.values()];
}

function unusable(name: string, certificates: CertificateContext | undefined): string | undefined {
  if (certificates === undefined)
    return `certificate "${name}" needs a controller, and this host is standalone; use the path of a PEM file instead, or join a cluster`;
  const { known, hidden, now } = certificates;
  if (hidden?.has(name)) return undefined;
  const certificate = known.find((one) => one.name === name);
  if (certificate === undefined)
    return `unknown certificate "${name}"; add it first: shoal certificate add ${name} FILE...`;
  if (certificate.notAfter === null || certificate.notAfter > now) return undefined;
  const advice =
    certificate.source === 'imported'
      ? `add a new version: shoal certificate add ${name} FILE...`
      : `renew it: shoal certificate renew ${name}`;
  return `certificate "${name}" expired on ${utcTime(certificate.notAfter)}; ${advice}`;
}

function forOtherHosts(
  { name, hosts }: KnownCertificate,
  missing: readonly string[],
  parameter?: string,
): string {
  return `certificate "${name}"${parameter === undefined ? '' : ` of ${parameter}`} is for ${listed(hosts, 5)}, not for ${listed(missing, 5)}; use a certificate that covers every host`;
}
