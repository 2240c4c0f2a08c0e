// Original file: shoal/v1/link.proto

import type { OfferedPackage as _shoal_v1_OfferedPackage, OfferedPackage__Output as _shoal_v1_OfferedPackage__Output } from '../../shoal/v1/OfferedPackage.js';

export interface PackageList {
  /**
   * All for that system and processor, so that apt can choose the dependencies. Empty if none has the name.
   */
  'packages'?: (_shoal_v1_OfferedPackage)[];
}

export interface PackageList__Output {
  /**
   * All for that system and processor, so that apt can choose the dependencies. Empty if none has the name.
   */
  'packages': (_shoal_v1_OfferedPackage__Output)[];
}
