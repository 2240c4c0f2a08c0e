// Original file: shoal/v1/link.proto

import type { ServiceChangeState as _shoal_v1_ServiceChangeState, ServiceChangeState__Output as _shoal_v1_ServiceChangeState__Output } from '../../shoal/v1/ServiceChangeState.js';

export interface ServiceChanges {
  /**
   * Every service that is in force, changing or failed.
   */
  'services'?: (_shoal_v1_ServiceChangeState)[];
}

export interface ServiceChanges__Output {
  /**
   * Every service that is in force, changing or failed.
   */
  'services': (_shoal_v1_ServiceChangeState__Output)[];
}
