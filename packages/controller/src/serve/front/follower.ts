import type { LinkHandlers } from '@shoal/common';
import type { Registry } from 'prom-client';
import type { GrpcPeers } from '../../base/peers/grpc-peers.js';
import type { Roster } from '../../base/roster/roster.js';
import type { AuthenticatedCall } from '../link/callers.js';
import type { Router } from './router.js';

/** What a controller answers by itself while it doesn't lead. Set once, at the start. */
export interface Follower {
  /** Other calls of agents are refused. */
  link?: Partial<LinkHandlers>;
  /** `controller.list` for when no leader answers. */
  list?: () => object | Promise<object>;
  /** Whether the caller has a valid `admin-credentials.json`. It must work without the store. */
  readonly isAdmin: (call: AuthenticatedCall) => Promise<boolean>;
  metrics?: Pick<Registry, 'contentType' | 'metrics'>;
}

/** What both servers need to find the handlers for a request. */
export interface FrontDeps {
  readonly router: Router;
  readonly follower: Follower;
  /** Undefined with the embedded store. */
  readonly shared: { readonly roster: Roster; readonly peers: GrpcPeers } | undefined;
}
