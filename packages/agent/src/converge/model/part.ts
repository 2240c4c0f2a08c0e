import { type GatePolicy, type Manifest, type ManifestService, serviceHash } from '@shoal/common';

/** The services of an offer that are changed, judged and undone together. An offer without parts is one. */
export interface Part {
  /** The whole offered manifest, and its hash. */
  readonly manifest: Manifest;
  readonly hash: string;
  readonly revision: number;
  /** The controller's number for the request; absent in files of earlier versions. */
  readonly attempt?: number;
  /** How to compare traffic after the change; absent: with the defaults. */
  readonly gate?: GatePolicy;
  /** The services that it names. */
  readonly only?: readonly string[];
  /** If it names none: those that the other parts name. */
  readonly except?: readonly string[];
}

/** Whether its offer had no parts. */
export const isWhole = ({ only, except }: Part): boolean => only === undefined && except === undefined;

export const covers = ({ only, except }: Part, service: string): boolean =>
  only?.includes(service) ?? !except?.includes(service);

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
