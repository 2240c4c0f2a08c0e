import { createHash } from 'node:crypto';
import type { ControllerConfig } from './base/config/config.js';

/** Paths and the order of keys may differ between hosts. */
function comparable(key: string, value: unknown): unknown {
  if (key.endsWith('File')) return value === undefined ? undefined : true;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Digests of the settings that would change the cluster's behavior with its leader, by their keys in the file. */
export function settingDigests(config: ControllerConfig): Record<string, string> {
  const { alerts, apply, audit, secondFactor, sso, gossip, retention } = config;
  const settings = {
    'acme.dnsProviders': (config.acme?.dnsProviders ?? []).map(({ name }) => name).sort(),
    alerts,
    apply,
    audit,
    'backup.every': config.backup.everyMs,
    blueprints: config.blueprints.length,
    certificateTtl: config.certificateTtlMs,
    export: config.export?.map(({ name, kind, url, send, services, sources }) => [
      name,
      kind,
      url,
      send,
      services,
      sources,
    ]),
    'gossip.encrypt': gossip.encrypt,
    'gossip.rotateOnRemoval': gossip.rotateOnRemoval,
    'http.publicUrl': config.http.publicUrl,
    'images.allowedRegistries': config.images?.allowedRegistries?.toSorted(),
    leaseTtl: config.leaseTtlMs,
    license: config.license !== undefined,
    'retention.audit': retention.audit,
    'retention.events': retention.events,
    'retention.revisions': retention.revisions,
    secondFactor,
    sso,
    underAttack: config.underAttack,
  };
  const digest = (value: unknown) =>
    createHash('sha256')
      .update(JSON.stringify([value], comparable))
      .digest('hex')
      .slice(0, 16);
  return Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, digest(value)]));
}
