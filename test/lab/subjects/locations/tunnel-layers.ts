import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

/** Has firewalld, which is inactive. The agent has to install WireGuard itself. */
export async function ensureTunnelLayers(): Promise<string> {
  const packages = ['firewalld'];
  const offered = [...packages, 'wireguard-tools', 'wireguard-go'];
  const repository = await ensureRepositoryLayer('firewalld', offered);
  return ensurePreinstalledLayers('firewalld-installed', repository, { packages, units: ['firewalld'] });
}
