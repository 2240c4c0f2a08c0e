// Original file: shoal/v1/link.proto

import type { ServiceCertificate as _shoal_v1_ServiceCertificate, ServiceCertificate__Output as _shoal_v1_ServiceCertificate__Output } from '../../shoal/v1/ServiceCertificate.js';

export interface Certificates {
  'found'?: (_shoal_v1_ServiceCertificate)[];
}

export interface Certificates__Output {
  'found': (_shoal_v1_ServiceCertificate__Output)[];
}
