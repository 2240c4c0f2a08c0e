import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  environmentLines,
  parseAddress,
  proxyVariables,
  readIfExists,
  readSecretLine,
  writeFileAtomic,
} from '@shoal/common';
import type { AgentConfig } from './host/config.js';
import { useProxy } from './host/node-proxy.js';
import type { SecretStore } from './trust/secrets/secret-store.js';

/**
 * Applies the setting `proxy` to the agent, and writes its variables to a file for services. Returns the facts
 * `proxyFile` and `proxyDigest`, so that no template sees the password. `address`: this node's host:port.
 * @throws ShoalError if the password can't be read
 */
export async function setUpProxy(
  { proxy: settings, dataDir, cluster }: Pick<AgentConfig, 'proxy' | 'dataDir' | 'cluster'>,
  address: string,
  secrets: SecretStore,
): Promise<Record<string, string>> {
  const proxyFile = join(dataDir, 'proxy.env');
  if (settings === undefined) {
    useProxy(undefined);
    await rm(proxyFile, { force: true });
    return {};
  }
  const password = settings.passwordFile && (await readSecretLine(settings.passwordFile));
  if (password)
    secrets.hideAlways([password, `${settings.user}:${password}`].map((value) => ({ name: 'proxy', value })));
  const own = [address, cluster?.controller ?? [], cluster?.alternatives ?? []].flat();
  const except = [...own.map((one) => parseAddress(one, 0).host), ...(settings.except ?? [])];
  useProxy({ ...settings, except, password });
  const text = environmentLines(proxyVariables({ ...settings, except }, password));
  // An agent must also start on a full disk.
  if ((await readIfExists(proxyFile)) !== text) await writeFileAtomic(proxyFile, text, { mode: 0o600 });
  await secrets.loadKey();
  // Without the cluster's addresses: another controller is no reason to restart services.
  const proxyDigest = secrets.digest(environmentLines(proxyVariables(settings, password))).slice(0, 16);
  return { proxyFile, proxyDigest };
}
