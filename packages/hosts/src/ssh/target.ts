/** A host, and how to reach it. SSH's own configuration supplies the user and port if they are unset. */
export interface Target {
  /** The node's name. */
  readonly name: string;
  /** A host name, an IP address without brackets, or an alias in `ssh_config`. */
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
  readonly site?: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** `SHA256:...`: confirms the host key if the host is unknown. */
  readonly fingerprint?: string;
}
