import type { Timestamp } from '../../base/numbers.js';

/** A `shoal login` that waits for approval. */
export interface CliLoginView {
  /** As the terminal shows it: `BCDF-GHJK`. */
  readonly code: string;
  /** `user@host`, as the command reports it. Not verified. */
  readonly client: string;
  /** The IP address that the request came from. */
  readonly address: string;
  /** Whether the browser has the same address. */
  readonly sameAddress: boolean;
  readonly createdAt: Timestamp;
}

/** The response to `POST /cli-login/start`. */
export interface CliLoginStarted {
  /** For the person to type or compare. */
  readonly code: string;
  /** For `POST /cli-login/finish`. */
  readonly secret: string;
  readonly expiresInSeconds: number;
  /** How long to wait between requests to finish. */
  readonly intervalSeconds: number;
  readonly clusterId: string;
  readonly clusterName: string;
  readonly caPem: string;
}

/** What an approved login receives. */
export interface CliLoginGrant {
  readonly user: string;
  readonly certificatePem: string;
  readonly expiresAt: Timestamp;
  /** The controller's gRPC addresses, host:port, the preferred one first. */
  readonly servers: readonly string[];
  /** The addresses of each other controller of the cluster. Absent if there is only one. */
  readonly otherControllers?: readonly (readonly string[])[];
}
