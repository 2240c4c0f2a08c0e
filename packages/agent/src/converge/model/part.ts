import { type GatePolicy, type Manifest, type ManifestService, serviceHash } from '@shoal/common';

/** The services of an offer that are changed, judged and undone together. */
export interface Part extends Request {
  readonly services: readonly string[];
}

/** What an offer asks for, apart from the services that it is about. */
export interface Request {
  /** The whole offered manifest, and its hash. */
  readonly manifest: Manifest;
  readonly hash: string;
  readonly revision: number;
  /** The controller's number for the request; absent in files of earlier versions. */
  readonly attempt?: number;
  /** How to compare traffic after the change; absent: with the defaults. */
  readonly gate?: GatePolicy;
}

export const union = (...lists: readonly (readonly string[] | undefined)[]): string[] => [
  ...new Set(lists.flatMap((list) => list ?? [])),
];

export const namesIn = (manifest: Manifest | null): string[] =>
  manifest?.services.map(({ name }) => name) ?? [];

export const entryIn = (manifest: Manifest | null, service: string): ManifestService | undefined =>
  manifest?.services.find(({ name }) => name === service);

export const hashIn = (manifest: Manifest | null, service: string): string =>
  serviceHash(entryIn(manifest, service));

/** Whether two manifests differ in a service. */
export const differsIn = (service: string, one: Manifest | null, other: Manifest | null): boolean =>
  hashIn(one, service) !== hashIn(other, service);

/** The services in which two manifests differ. */
export const differences = (one: Manifest | null, other: Manifest | null): string[] =>
  union(namesIn(one), namesIn(other)).filter((name) => differsIn(name, one, other));
