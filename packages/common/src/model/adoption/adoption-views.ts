import type { Integer } from '../../base/numbers.js';

/** A program that Shoal can adopt. */
export type AdoptableProgram = 'nginx' | 'haproxy' | 'krakend';

/** A running program that becomes a service. */
export interface AdoptedProgram {
  readonly program: AdoptableProgram;
  readonly unit: string;
  readonly service: string;
  /** The service exists with the same configuration, and the node is added to it. */
  readonly joins: boolean;
  /** Paths of the files and links that the spec carries. */
  readonly files: readonly string[];
  /** Names of the secrets for the passwords and keys in these files. */
  readonly secrets: readonly string[];
}

/** A proposal to adopt what runs on a node. It contains no values of secrets. */
export interface AdoptionPlan {
  readonly node: string;
  /** Empty if Shoal already manages all of them. */
  readonly programs: readonly AdoptedProgram[];
  /** The newest revision, to which the services are added; 0: none. */
  readonly basedOn: Integer;
  /** The whole proposed spec, as YAML. */
  readonly spec: string;
  /** SHA-256 of `spec`, in hex. */
  readonly specHash: string;
  /** Unified diff from the newest spec. */
  readonly text: string;
  /** What would happen on the node, according to a dry run. */
  readonly differences: readonly string[];
  readonly warnings: readonly string[];
}
