import {
  agentDependencies,
  debianArchitecture,
  type HostPackages,
  type OperationInput,
  type PackageView,
  ShoalError,
} from '@shoal/common';

const programs = ['shoal', 'shoal-agent'];

/**
 * Chooses what a new host needs. Of several that fit, the first is taken.
 * @throws ShoalError `package-missing`
 */
export function hostPackages(
  all: readonly PackageView[],
  host: OperationInput<'package.get'>,
  version: string,
): HostPackages {
  const { format, system } = host;
  const architecture = debianArchitecture(host.architecture);
  const fitting = all.filter((one) => one.format === format && one.architecture === architecture);
  const current = fitting.filter((one) => one.version.replace('~', '-') === version.replace('~', '-'));
  const packages = programs.flatMap((name) => current.find((one) => one.name === name) ?? []);
  const missing = programs.filter((name) => !packages.some((one) => one.name === name));
  if (missing.length > 0) {
    const hint = all.some(({ origin }) => origin === 'built-in')
      ? `Copy these .${format} files to the controller's host, and run there: sudo shoal package add FILE...`
      : `This controller wasn't installed from a package. Build the packages in a clone with "npm run package". Then run on the controller's host: sudo shoal package add out/*.${format}`;
    const message = `The controller has no .${format} package of ${missing.join(' and ')} ${version} for ${architecture}`;
    throw new ShoalError('package-missing', message, { hint });
  }
  const dependencies = agentDependencies.flatMap(
    (name) => fitting.find((one) => one.name === name && one.system === system) ?? [],
  );
  return { version, packages, dependencies };
}
