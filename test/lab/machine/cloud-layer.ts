import { ensureBase } from './base.js';
import { ensureLayer } from './repository-layer.js';

/**
 * The layers of a host that is like a new cloud image, made from Debian 13's packages. Its apt lists are empty. It has
 * needrestart in automatic mode, unattended-upgrades without its timer, an inactive ufw, sudo-rs as `sudo`, Rust's
 * coreutils, and cloud-init, which rewrites /etc/hosts at each boot. Its package repository also has `packages`.
 */
export async function ensureCloudLayers(packages: readonly string[] = []): Promise<string> {
  const base = await ensureBase(undefined, 'trixie');
  const image = `${await ensureLayer('cloud', 'cloud-layer.sh', base, [])}:${base}`;
  if (packages.length === 0) return image;
  return `${await ensureLayer('cloud-repository', 'repository-layer.sh', image, packages)}:${image}`;
}
