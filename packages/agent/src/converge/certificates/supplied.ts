import { type Challenges, keySetNeeds, type ManifestService } from '@shoal/common';
import {
  type CertificateFile,
  caFileOf,
  crlFileOf,
  fileOf,
} from '../../trust/certificates/certificate-files.js';
import { heldNameOf } from '../../trust/certificates/held-key-set.js';
import { isCertificate, isKeySet, type VersionedCredential } from '../../trust/certificates/supply.js';
import { withTexts } from '../../trust/secrets/with-values.js';
import type { RenderedFile, RenderedService, SuppliedVersions } from '../model/rendered.js';
import { keySetVariable } from './key-set-variable.js';

/** What a service is rendered with. */
export interface CredentialSelection {
  /** Also its sets of signing keys. */
  readonly certificates: readonly VersionedCredential[];
  /** The cluster's CA for services, as PEM; empty: unknown. */
  readonly ca: string;
  /** What templates get. It is older than `ca` while the service refuses the change. */
  readonly trust?: SuppliedVersions['trust'];
  /** The name that the service's nodes must require of each other. Absent: not all of them have it yet. */
  readonly peerName?: string | undefined;
  readonly challenges: Challenges | undefined;
}

/** A `CredentialSelection` as rendering needs it. */
export interface SuppliedCredentials {
  /** With the paths of files instead of the references. */
  readonly service: ManifestService;
  /** The template variables `certificates`, `signingKeys` and `acme`, if the service has them. */
  readonly variables: Readonly<Record<string, unknown>>;
  /** The files, which exist already. As steps they are checked for drift. */
  readonly steps: readonly RenderedFile[];
  readonly versions: SuppliedVersions;
  /** The names of its sets of signing keys, by the paths that templates get. */
  readonly keySets: ReadonlyMap<string, string>;
}

/** No step of a blueprint has such an id. */
const stepPrefix = 'certificate:';

/** The service without the steps of its certificates, whose files were checked when it was rendered. */
export function withoutSupplied(service: RenderedService): RenderedService {
  if (service.supplied === undefined) return service;
  return { ...service, steps: service.steps.filter(({ id }) => !id.startsWith(stepPrefix)) };
}

/** Prepares a service for rendering. `directory`: where the files of certificates are. */
export function suppliedWith(
  service: ManifestService,
  choice: CredentialSelection,
  directory: string,
): SuppliedCredentials {
  const { certificates, ca, trust, peerName, challenges } = choice;
  const caFile = ca === '' || !certificates.some(isCertificate) ? undefined : caFileOf(directory, ca);
  const crlFile = trust?.crl === undefined ? undefined : crlFileOf(directory, trust.crl);
  const files = certificates.map((held) => ({ held, file: fileOf(directory, held) }));
  const pathOf = (name: string): string => files.find(({ held }) => held.name === name)?.file.path ?? '';
  const byPath = certificates
    .filter(isCertificate)
    .map(({ name, hosts, chain, key }) => [
      pathOf(name),
      { name, hosts, chain, key, ca, ...trust, caFile: caFile?.path ?? '', crlFile: crlFile?.path, peerName },
    ]);
  const keySets = certificates.filter(isKeySet);
  const needs = keySetNeeds(service.signingKeys ?? []);
  const setsByPath = keySets.map((held) => [
    pathOf(held.name),
    keySetVariable(held, needs.find(({ name }) => name === held.set)?.isPublic ?? true),
  ]);
  const texts = [
    ...(service.certificates ?? []).map(({ path, name }) => ({
      path,
      text: pathOf(name),
      what: `certificate "${name}"`,
    })),
    ...(service.signingKeys ?? []).map(({ path, name }) => ({
      path,
      text: pathOf(heldNameOf(name)),
      what: `signing key "${name}"`,
    })),
  ];
  const hasVariable = byPath.length > 0 && !Object.hasOwn(service.variables, 'certificates');
  return {
    service: withTexts(service, texts),
    variables: {
      ...(hasVariable ? { certificates: Object.fromEntries(byPath) } : {}),
      ...(keySets.length > 0 ? { signingKeys: Object.fromEntries(setsByPath) } : {}),
      ...(challenges === undefined ? {} : { acme: challenges }),
    },
    steps: [
      ...files.map(({ held, file }) => stepOf(held.name, file)),
      ...(caFile === undefined ? [] : [stepOf('_ca', caFile)]),
      ...(crlFile === undefined ? [] : [stepOf('_crl', crlFile)]),
    ],
    keySets: new Map(keySets.map(({ name, set }) => [pathOf(name), set])),
    versions: {
      certificates: Object.fromEntries(certificates.map(({ name, id }) => [name, id])),
      ...(challenges === undefined ? {} : { challenges }),
      ...(caFile && { trust }),
    },
  };
}

/** A new version has a new path, so the step that writes that path reloads the service. */
function stepOf(name: string, file: CertificateFile): RenderedFile {
  return { type: 'file', id: `${stepPrefix}${name}`, ...file, notify: null };
}
