import { caExpiry, caRenewalMs, createNotice, type Logger, type Notice, utcTime } from '@shoal/common';
import type { CertificateDelivery } from '../../fleet/certificate-delivery/certificate-delivery.js';
import { type CaRenewalDeps, loadCaRenewal, renewClusterCa } from '../../records/cluster/ca-renewal.js';

export interface AuthoritiesDeps extends CaRenewalDeps {
  readonly certificateDelivery: Pick<CertificateDelivery, 'authorityExpiresAt' | 'renewAuthority'>;
  readonly adminCredentials: { keep(): Promise<unknown> };
  readonly logger: Logger;
  readonly now: () => number;
}

const criticalMs = 30 * 86_400_000;

/** Renews the cluster's CA and the one for services, and warns before they expire. */
export class Authorities {
  readonly #deps: AuthoritiesDeps;

  constructor(deps: AuthoritiesDeps) {
    this.#deps = deps;
  }

  /** Renews the cluster's CA if it has expired, because no command could connect to ask for that. */
  async load(): Promise<void> {
    const { cluster, logger, now } = this.#deps;
    await loadCaRenewal(this.#deps);
    if (caExpiry(cluster.authority.certificatePem) > now()) return;
    await renewClusterCa(this.#deps, now());
    logger.warn("the cluster's CA had expired, and was renewed");
  }

  /** Returns when they now expire, ms since the epoch. */
  async renew(): Promise<number> {
    const { cluster, adminCredentials, certificateDelivery, now } = this.#deps;
    await renewClusterCa(this.#deps, now());
    await adminCredentials.keep();
    await certificateDelivery.renewAuthority();
    return caExpiry(cluster.authority.certificatePem);
  }

  async notices(): Promise<Notice[]> {
    const { cluster, certificateDelivery, now } = this.#deps;
    const own = caExpiry(cluster.authority.certificatePem);
    const end = Math.min(own, (await certificateDelivery.authorityExpiresAt()) ?? own);
    if (end - now() > caRenewalMs) return [];
    const which = end === own ? "The cluster's CA" : 'The CA for services';
    return [
      createNotice({
        code: 'ca-expiring',
        severity: end - now() > criticalMs ? 'warning' : 'critical',
        subject: { kind: 'controller', name: '' },
        text: `${which} ${end > now() ? 'expires' : 'expired'} on ${utcTime(end)}`,
        actions: [{ code: 'ca-renew', text: 'Renew it', command: 'shoal certificate renew-ca', link: null }],
      }),
    ];
  }
}
