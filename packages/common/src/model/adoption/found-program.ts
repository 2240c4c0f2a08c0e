import type { AdoptableProgram } from './adoption-views.js';

/** The programs that can be adopted. Each has a blueprint `adopted-PROGRAM`. */
export const adoptablePrograms: readonly AdoptableProgram[] = ['nginx', 'haproxy', 'krakend'];

/** A file in the parameter `files` of an adopted service. A text is short for `{ content }`. */
export type CarriedFile =
  | string
  | { readonly link: string }
  | {
      /** Not a template. Only `@shoal-secret(KEY)` is replaced, with a value of the parameter `secrets`. */
      readonly content: string;
      /** Octal. Default: 0644. */
      readonly mode?: string;
      /** Default: UTF-8. */
      readonly encoding?: 'latin1';
      /** Default: as in `content`. */
      readonly lineEnds?: 'crlf';
    };

/** How to monitor an adopted service: parameters of its blueprint. */
export interface AdoptedMonitoring {
  readonly health?: string;
  readonly probes?: readonly string[];
  readonly statsUrl?: string;
  readonly accessLogs?: readonly string[];
  readonly errorLogs?: readonly string[];
}

/** A running program, as the agent reports it to the controller. */
export interface FoundProgram {
  readonly program: AdoptableProgram;
  /** Empty if it doesn't belong to a systemd unit. */
  readonly unit: string;
  /** The service that already manages it. Its files aren't read then. */
  readonly service?: string;
  /** Why it can't be adopted; empty if it can. */
  readonly problem: string;
  /** By absolute path. */
  readonly files: Readonly<Record<string, CarriedFile>>;
  /** The values that were taken out of the files, by key. */
  readonly secrets: Readonly<Record<string, string>>;
  readonly monitoring: AdoptedMonitoring;
  readonly warnings: readonly string[];
}
