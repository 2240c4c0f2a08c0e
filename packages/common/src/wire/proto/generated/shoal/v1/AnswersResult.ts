// Original file: shoal/v1/link.proto

import type { AnswersWindow as _shoal_v1_AnswersWindow, AnswersWindow__Output as _shoal_v1_AnswersWindow__Output } from '../../shoal/v1/AnswersWindow.js';
import type { PopularPath as _shoal_v1_PopularPath, PopularPath__Output as _shoal_v1_PopularPath__Output } from '../../shoal/v1/PopularPath.js';

export interface AnswersResult {
  'id'?: (string);
  /**
   * One for each period. None: no log source of the service reports requests.
   */
  'windows'?: (_shoal_v1_AnswersWindow)[];
  /**
   * The most requested first.
   */
  'paths'?: (_shoal_v1_PopularPath)[];
}

export interface AnswersResult__Output {
  'id': (string);
  /**
   * One for each period. None: no log source of the service reports requests.
   */
  'windows': (_shoal_v1_AnswersWindow__Output)[];
  /**
   * The most requested first.
   */
  'paths': (_shoal_v1_PopularPath__Output)[];
}
