import type { RunCommand } from '../../host/command.js';
import { imageVolumes, volumeDirectories } from './container-mounts.js';
import { NotTried } from './not-tried.js';
import { containerPort, readContainerUnit, sealedContainer } from './sealed-container.js';
import { confinedUser, type Seal, sealedUnit, writablePaths } from './sealed-unit.js';

/** A unit of an application or of a container that can run in a copy. */
export interface Sealable {
  /** What it needs copies of, by the keys of `Seal.copies`. `user` owns one whose path doesn't exist. */
  readonly paths: readonly { readonly key: string; readonly path: string; readonly user: string }[];
  /** Where its program listens for a port of the host. */
  port(port: number): number;
  sealed(seal: Seal): string;
}

/** Throws NotTried. */
export async function sealable(unit: string, service: string, run: RunCommand): Promise<Sealable> {
  const container = readContainerUnit(unit);
  if (container === undefined) {
    const user = confinedUser(unit);
    if (user === undefined) throw new NotTried('its unit has no sandbox');
    const paths = writablePaths(unit).map((path) => ({ key: path, path, user }));
    return { paths, port: (port) => port, sealed: (seal) => sealedUnit(unit, seal) };
  }
  const isUndeclared = ({ target }: { target: string }) =>
    container.mounts.every((one) => one.target !== target);
  const mounts = [...container.mounts, ...(await imageVolumes(run, service)).filter(isUndeclared)];
  const directories = await volumeDirectories(run);
  const pathOf = (source: string) => (source.startsWith('/') ? source : (directories.get(source) ?? ''));
  return {
    paths: mounts.map(({ source }) => ({ key: source, path: pathOf(source), user: 'root' })),
    port: (port) => containerPort(container, port),
    sealed: (seal) => sealedContainer(unit, container, mounts, seal),
  };
}
