// Original file: shoal/v1/link.proto

import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';
import type { GatePolicy as _shoal_v1_GatePolicy, GatePolicy__Output as _shoal_v1_GatePolicy__Output } from '../../shoal/v1/GatePolicy.js';
import type { SealedSecret as _shoal_v1_SealedSecret, SealedSecret__Output as _shoal_v1_SealedSecret__Output } from '../../shoal/v1/SealedSecret.js';
import type { ManifestDelta as _shoal_v1_ManifestDelta, ManifestDelta__Output as _shoal_v1_ManifestDelta__Output } from '../../shoal/v1/ManifestDelta.js';
import type { CompressedManifest as _shoal_v1_CompressedManifest, CompressedManifest__Output as _shoal_v1_CompressedManifest__Output } from '../../shoal/v1/CompressedManifest.js';
import type { OfferPart as _shoal_v1_OfferPart, OfferPart__Output as _shoal_v1_OfferPart__Output } from '../../shoal/v1/OfferPart.js';
import type { Long } from '@grpc/proto-loader';

export interface Offer {
  /**
   * Absent when `delta` or `compressed` is there.
   */
  'manifest'?: (_shoal_v1_SignedDocument | null);
  'hash'?: (string);
  'revision'?: (number | string | Long);
  /**
   * How a changed service's own traffic is judged, beside its health. Absent, as a whole or in part: the agent's defaults.
   */
  'gate'?: (_shoal_v1_GatePolicy | null);
  /**
   * Every secret that the manifest names, for which the controller has a value.
   */
  'secrets'?: (_shoal_v1_SealedSecret)[];
  /**
   * Rises with each time that the node is asked for something, so that a failure is told from one before it, of the same hash and revision.
   */
  'attempt'?: (number);
  /**
   * The manifest by what differs from one that the node has.
   */
  'delta'?: (_shoal_v1_ManifestDelta | null);
  /**
   * The whole manifest in fewer bytes. If it can't be used, the agent sends a `FullOfferRequest`, as for a delta.
   */
  'compressed'?: (_shoal_v1_CompressedManifest | null);
  /**
   * Applied side by side. `attempt` is the highest of theirs, and `gate` isn't used. Version 0.4 may send none, for one part with all services.
   */
  'parts'?: (_shoal_v1_OfferPart)[];
  /**
   * The manifest has services from several revisions, so `revision` doesn't identify their versions.
   */
  'mixed'?: (boolean);
  '_compressed'?: "compressed";
}

export interface Offer__Output {
  /**
   * Absent when `delta` or `compressed` is there.
   */
  'manifest': (_shoal_v1_SignedDocument__Output | null);
  'hash': (string);
  'revision': (number);
  /**
   * How a changed service's own traffic is judged, beside its health. Absent, as a whole or in part: the agent's defaults.
   */
  'gate': (_shoal_v1_GatePolicy__Output | null);
  /**
   * Every secret that the manifest names, for which the controller has a value.
   */
  'secrets': (_shoal_v1_SealedSecret__Output)[];
  /**
   * Rises with each time that the node is asked for something, so that a failure is told from one before it, of the same hash and revision.
   */
  'attempt': (number);
  /**
   * The manifest by what differs from one that the node has.
   */
  'delta': (_shoal_v1_ManifestDelta__Output | null);
  /**
   * The whole manifest in fewer bytes. If it can't be used, the agent sends a `FullOfferRequest`, as for a delta.
   */
  'compressed'?: (_shoal_v1_CompressedManifest__Output | null);
  /**
   * Applied side by side. `attempt` is the highest of theirs, and `gate` isn't used. Version 0.4 may send none, for one part with all services.
   */
  'parts': (_shoal_v1_OfferPart__Output)[];
  /**
   * The manifest has services from several revisions, so `revision` doesn't identify their versions.
   */
  'mixed': (boolean);
  '_compressed'?: "compressed";
}
