// Original file: shoal/v1/link.proto

import type { Rehearsal as _shoal_v1_Rehearsal, Rehearsal__Output as _shoal_v1_Rehearsal__Output } from '../../shoal/v1/Rehearsal.js';
import type { IntendedAnswers as _shoal_v1_IntendedAnswers, IntendedAnswers__Output as _shoal_v1_IntendedAnswers__Output } from '../../shoal/v1/IntendedAnswers.js';
import type { RefusedChange as _shoal_v1_RefusedChange, RefusedChange__Output as _shoal_v1_RefusedChange__Output } from '../../shoal/v1/RefusedChange.js';
import type { EarlierRequests as _shoal_v1_EarlierRequests, EarlierRequests__Output as _shoal_v1_EarlierRequests__Output } from '../../shoal/v1/EarlierRequests.js';

/**
 * What the traffic of a changed service may look like, compared with that before the change.
 */
export interface GatePolicy {
  /**
   * How long traffic is watched, milliseconds. Default: 3000, and `adapts`.
   */
  'observeMs'?: (number);
  /**
   * Share of failed requests (answered 5xx, or not at all) that may be added to that before. Default 0.01.
   */
  'maxErrorRateIncrease'?: (number | string);
  /**
   * Part of the 95th percentile of the time to answer that may be added to that before: 0.5 allows half as much again. Default 0.5.
   */
  'maxLatencyIncrease'?: (number | string);
  /**
   * Fewer requests than that are no evidence. Default 20.
   */
  'minRequests'?: (number);
  /**
   * Nobody chose `observe_ms`, so the agent adapts it to the traffic: up to twice as long until `min_requests` have arrived, half as long if so few
   * arrive that this wouldn't be enough either. After a reload, enough good requests end it early.
   */
  'adapts'?: (boolean);
  /**
   * What follows if answers move from 2xx to 3xx or 4xx: `stop`, or (default) `warn`.
   */
  'changedAnswers'?: (string);
  /**
   * Paths at and below which that is intended.
   */
  'accepted'?: (string)[];
  /**
   * Services without an entry aren't rehearsed.
   */
  'rehearsals'?: (_shoal_v1_Rehearsal)[];
  /**
   * Changes of load balancers' access rules and maintenance pages. A service can have several entries; each one counts.
   */
  'intended'?: (_shoal_v1_IntendedAnswers)[];
  /**
   * What follows if a visitor can't use answers that have a good status: `stop`, or (default) `warn`.
   */
  'brokenAnswers'?: (string);
  /**
   * Services behind a load balancer. It asks another backend for a missing file, so their own 404s for files don't count.
   */
  'pooled'?: (string)[];
  /**
   * A restart waits, and is then refused, while no other living node serves the service.
   */
  'keepsAvailable'?: (boolean);
  /**
   * For a rollback: services whose task has run. They keep their new version.
   */
  'keepOut'?: (string)[];
  /**
   * With `keep_out`: why the node failed.
   */
  'refusal'?: (_shoal_v1_RefusedChange | null);
  /**
   * With `adapts`: what earlier nodes of the rollout have answered since their change. This node then needs fewer requests.
   */
  'earlier'?: (_shoal_v1_EarlierRequests)[];
  '_observeMs'?: "observeMs";
  '_maxErrorRateIncrease'?: "maxErrorRateIncrease";
  '_maxLatencyIncrease'?: "maxLatencyIncrease";
  '_minRequests'?: "minRequests";
  '_brokenAnswers'?: "brokenAnswers";
  '_refusal'?: "refusal";
}

/**
 * What the traffic of a changed service may look like, compared with that before the change.
 */
export interface GatePolicy__Output {
  /**
   * How long traffic is watched, milliseconds. Default: 3000, and `adapts`.
   */
  'observeMs'?: (number);
  /**
   * Share of failed requests (answered 5xx, or not at all) that may be added to that before. Default 0.01.
   */
  'maxErrorRateIncrease'?: (number);
  /**
   * Part of the 95th percentile of the time to answer that may be added to that before: 0.5 allows half as much again. Default 0.5.
   */
  'maxLatencyIncrease'?: (number);
  /**
   * Fewer requests than that are no evidence. Default 20.
   */
  'minRequests'?: (number);
  /**
   * Nobody chose `observe_ms`, so the agent adapts it to the traffic: up to twice as long until `min_requests` have arrived, half as long if so few
   * arrive that this wouldn't be enough either. After a reload, enough good requests end it early.
   */
  'adapts': (boolean);
  /**
   * What follows if answers move from 2xx to 3xx or 4xx: `stop`, or (default) `warn`.
   */
  'changedAnswers': (string);
  /**
   * Paths at and below which that is intended.
   */
  'accepted': (string)[];
  /**
   * Services without an entry aren't rehearsed.
   */
  'rehearsals': (_shoal_v1_Rehearsal__Output)[];
  /**
   * Changes of load balancers' access rules and maintenance pages. A service can have several entries; each one counts.
   */
  'intended': (_shoal_v1_IntendedAnswers__Output)[];
  /**
   * What follows if a visitor can't use answers that have a good status: `stop`, or (default) `warn`.
   */
  'brokenAnswers'?: (string);
  /**
   * Services behind a load balancer. It asks another backend for a missing file, so their own 404s for files don't count.
   */
  'pooled': (string)[];
  /**
   * A restart waits, and is then refused, while no other living node serves the service.
   */
  'keepsAvailable': (boolean);
  /**
   * For a rollback: services whose task has run. They keep their new version.
   */
  'keepOut': (string)[];
  /**
   * With `keep_out`: why the node failed.
   */
  'refusal'?: (_shoal_v1_RefusedChange__Output | null);
  /**
   * With `adapts`: what earlier nodes of the rollout have answered since their change. This node then needs fewer requests.
   */
  'earlier': (_shoal_v1_EarlierRequests__Output)[];
  '_observeMs'?: "observeMs";
  '_maxErrorRateIncrease'?: "maxErrorRateIncrease";
  '_maxLatencyIncrease'?: "maxLatencyIncrease";
  '_minRequests'?: "minRequests";
  '_brokenAnswers'?: "brokenAnswers";
  '_refusal'?: "refusal";
}
