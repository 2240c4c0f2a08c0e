/** One side of a connection with mutual TLS; PEM. */
export interface TlsFiles {
  readonly ca: string;
  readonly key: string;
  readonly certificate: string;
}

/** The most that a join token allows. */
export const usesPerToken = 1000;

/** What a worker of the propagation benchmark is asked for. */
export type WorkerRequest =
  /** Starts to enroll these nodes and to open their links. */
  | {
      readonly kind: 'link';
      readonly controller: string;
      /** Each is for the next `usesPerToken` nodes. */
      readonly tokens: readonly string[];
      readonly nodes: readonly string[];
    }
  /** Opens as many watches of a key; answered once all stand. */
  | {
      readonly kind: 'watch';
      readonly endpoint: string;
      readonly key: string;
      readonly watchers: number;
      readonly tls: TlsFiles;
    }
  /** Opens as many links to the bare server; answered once all are open. */
  | { readonly kind: 'bare'; readonly endpoint: string; readonly links: number; readonly tls: TlsFiles }
  /** The nodes send metrics from now on. */
  | { readonly kind: 'sample' }
  /** What arrived since it was asked last. */
  | { readonly kind: 'collect' };

/** That a change arrived at one node or watcher. */
export interface Arrival {
  readonly name: string;
  /** The revision, or the version of the key. */
  readonly revision: number;
  /** ms since the epoch, with fractions: of a node once the manifest's signature and hash were verified. */
  readonly at: number;
}

/** A worker's answer to each request. */
export interface WorkerAnswer {
  readonly arrivals: readonly Arrival[];
  /** Bytes of the first signed manifest that a node was offered. */
  readonly manifestBytes?: number;
  /** Nodes whose links are open. */
  readonly connected?: number;
  /** Samples of metrics that the controller has stored. */
  readonly samplesConfirmed?: number;
  readonly error?: string;
}
