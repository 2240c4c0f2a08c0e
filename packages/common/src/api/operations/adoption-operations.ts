import type { AdoptableProgram, AdoptionPlan } from '../../model/adoption/adoption-views.js';
import type { ApplyResult } from '../views/revision-views.js';
import type { Name } from './inputs.js';

type AdoptionInput = {
  node: Name;
  /** Default: all that run on the node. */
  program?: AdoptableProgram;
};

/** Adopting programs that already run on a node. */
export interface AdoptionOperations {
  'adoption.plan': { input: AdoptionInput; output: AdoptionPlan };
  'adoption.apply': {
    input: AdoptionInput & {
      /** From the plan. The node is read again, and another result is a conflict. @maxLength 64 */
      specHash: string;
      /** Stored with the revision. @maxLength 500 */
      reason?: string;
      /** Store the plan's secrets but commit nothing, to apply its spec later. */
      secretsOnly?: boolean;
    };
    output: ApplyResult;
  };
}
