import type { DurationText, Integer } from '../../base/numbers.js';
import type { MemberView } from '../../model/template/member-view.js';
import type { ClusterEvent, NewTokenView, StatusView, TokenView } from '../views/cluster-views.js';
import type { NodeView } from '../views/node-views.js';
import type { IdentityView, OperationDescription } from '../views/operation-views.js';
import type { Name, NoInput } from './inputs.js';

type DrainInput = {
  /** Name of the node. */
  name: Name;
  /** Only this service. Default: all services. */
  service?: Name;
};

/** Nodes, members, join tokens, and the cluster as a whole. */
export interface ClusterOperations {
  'status.get': { input: NoInput; output: StatusView };
  'operations.list': { input: NoInput; output: { operations: readonly OperationDescription[] } };
  'whoami.get': { input: NoInput; output: IdentityView };

  'token.create': {
    input: {
      /** How long the token is valid: 1m to 30d, by default 1h. If it is ephemeral, at most and by default 3650d. @maxLength 20 */
      ttl?: DurationText;
      /** How many nodes can join with it: at most 1000, by default 1. If it is ephemeral, at most and by default a million. @minimum 1 @maximum 1000000 */
      uses?: Integer;
      /** The only location at which nodes can join with it. Default: any. */
      site?: Name;
      /** Labels for its nodes, by which services can select them. @maxItems 16 */
      labels?: readonly Name[];
      /** For an autoscaling group: its nodes hold no data, and are forgotten when their hosts are gone. Needs `site`. */
      ephemeral?: boolean;
      /** How long the host of an ephemeral node must be gone: 10s to 30d, by default 10m. @maxLength 20 */
      forgetAfter?: DurationText;
    };
    output: NewTokenView;
  };
  'token.list': { input: NoInput; output: { tokens: readonly TokenView[] } };
  'token.revoke': { input: { id: Name }; output: TokenView };

  'node.list': { input: NoInput; output: { nodes: readonly NodeView[] } };
  'node.get': { input: { name: Name }; output: NodeView };
  /**
   * The drain request stays in effect until `node.undrain`. An offline node receives it when it reconnects.
   */
  'node.drain': { input: DrainInput; output: NodeView };
  'node.undrain': { input: DrainInput; output: NodeView };
  /** Does nothing unless the node failed, and joined after the newest rollout. For others, use `rollout.retry`. */
  'node.retry': { input: { name: Name }; output: { retried: boolean } };
  /**
   * The node's certificate is revoked; its services keep running. The node knows the gossip keys, so they are
   * rotated, unless `keepGossipKey` or the configuration (`gossip.rotateOnRemoval`) says otherwise.
   */
  'node.remove': {
    input: {
      name: Name;
      /** Don't rotate the gossip keys. */
      keepGossipKey?: boolean;
    };
    output: {
      name: string;
      gossipKey: 'rotating' | 'kept';
      /** Where the spec still names the node. Absent: nowhere. */
      warnings?: readonly string[];
    };
  };
  /** A node that reports another location keeps its old one until this is called, if the move gives it secrets. */
  'node.approve-move': {
    input: {
      name: Name;
      /** The node's `pendingSite`. */
      site: Name;
    };
    output: NodeView;
  };
  /** A node must still prove that it has the key of its newest certificate. Nodes that aren't locked out are skipped. */
  'node.readmit': {
    input: {
      /** Default: all nodes. @minItems 1 @maxItems 10000 */
      names?: readonly Name[];
    };
    output: { readmitted: readonly string[] };
  };
  'node.check-removal': { input: { name: Name }; output: { warnings: readonly string[] } };
  /**
   * The link is a secret. It works once, until the controller's next start. If there is only one user, that user
   * is removed. Otherwise the link expires after an hour, and replaces only the user whose name is entered.
   */
  'console.reset': { input: NoInput; output: { url: string } };
  'member.list': {
    input: {
      /** Ask this node for its view. Default: the controller's. */
      node?: Name;
    };
    output: { members: readonly MemberView[] };
  };

  /** Starts with a `node` event for each node. */
  'event.watch': { input: NoInput; output: ClusterEvent; stream: true };
}
