import type { DurationText, Integer } from '../../base/numbers.js';
import type { ConsumerChange, ConsumerView } from '../views/consumer-views.js';

/** Letters, digits and `._@:-`. @pattern {@link consumerNamePattern} */
type ConsumerName = string;

/** The named clients of APIs, and their keys. A change reaches the load balancers without a rollout. */
export interface ConsumerOperations {
  'consumer.list': {
    input: {
      /** Only names that contain this text. @maxLength 100 */
      search?: string;
      /** Maximum number of consumers. @minimum 1 @maximum 30000 @default 30000 */
      limit?: Integer;
    };
    output: {
      /** By name. Consumers with tokens are listed once they have called. */
      consumers: readonly ConsumerView[];
      /** How many match. */
      total: Integer;
      /** Nodes whose load balancers couldn't be asked for the last uses. */
      unreached: readonly string[];
    };
  };
  /** Creates all or none. A cluster can have 10,000 consumers with keys. */
  'consumer.create': {
    input: {
      /** @minItems 1 @maxItems 100 */
      names: readonly ConsumerName[];
    };
    output: ConsumerChange;
  };
  'consumer.rotate': {
    input: {
      name: ConsumerName;
      /** How long its present keys still work: 0s to 90d. @maxLength 20 @default "7d" */
      overlap?: DurationText;
    };
    output: ConsumerChange;
  };
  /** Ends all its keys. Its name can be used again. */
  'consumer.revoke': { input: { name: ConsumerName }; output: ConsumerChange };
}
