import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

/** A host with each kind of firewall, all inactive. */
export async function ensureFirewallLayers(): Promise<string> {
  const packages = ['ufw', 'firewalld', 'iptables', 'nftables', 'socat'];
  const repository = await ensureRepositoryLayer('firewalls', packages);
  return ensurePreinstalledLayers('firewalls-installed', repository, { packages, units: ['firewalld'] });
}

/** Debian 13 with slapd and strace. The package apparmor is only in its repository. */
export async function ensureAppArmorLayers(): Promise<string> {
  const packages = ['slapd', 'ldap-utils', 'python3-ldap', 'strace'];
  const repository = await ensureRepositoryLayer('apparmor', [...packages, 'apparmor'], 'trixie');
  return ensurePreinstalledLayers('apparmor-installed', repository, { packages, units: ['slapd'] });
}
