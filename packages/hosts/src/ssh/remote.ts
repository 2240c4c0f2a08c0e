import type { Target } from './target.js';

/** How a script runs. */
export interface RunOptions {
  /** `$1`, `$2`, ... Any text without NUL. They appear on no command line unless the script puts them there. */
  readonly args?: readonly string[];
  /** The script's standard input. Default: empty. */
  readonly input?: string | Uint8Array | AsyncIterable<Uint8Array>;
  /** Receives each line of output as it arrives. */
  readonly onLine?: (line: string, stream: 'stdout' | 'stderr') => void;
  /** Ends the wait, and `run` rejects with the signal's reason. The script may continue on the host. */
  readonly signal?: AbortSignal | undefined;
  /** Default: 30 minutes. */
  readonly timeoutMs?: number;
}

/** The script's exit code and output, without banners. Each stream keeps its last 4 million characters. */
export interface RunResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** An open connection to a host, with root's rights. */
export interface Remote {
  readonly target: Target;
  /** ssh asked for a passphrase or password, and would ask again for a new connection. */
  readonly prompted?: boolean;
  /**
   * Runs a POSIX sh script as root in `/`, with `LC_ALL=C`, umask 022 and the system's `PATH`. `SSH_CONNECTION`
   * is set, and `SHOAL_SSH_USER` is the user who logged in. Resolves for every exit code. Several can run at once.
   * @throws ShoalError `ssh-connection-lost` (connect again to continue), `ssh-timeout`
   */
  run(script: string, options?: RunOptions): Promise<RunResult>;
  /** Closes the connection. Can be repeated. */
  close(): Promise<void>;
}

/**
 * Logs in and checks that scripts can run as root.
 * @throws ShoalError `ssh-unreachable`, `ssh-login-refused`, `ssh-host-key-unknown`, `ssh-host-key-changed`,
 * `ssh-sudo-password`, `ssh-not-root`, `ssh-no-shell`, and the errors of `Remote.run`
 */
export type Connect = (target: Target, signal?: AbortSignal) => Promise<Remote>;
