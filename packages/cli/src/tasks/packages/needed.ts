import {
  addressReferences,
  type Blueprint,
  compileSteps,
  evaluateCondition,
  type PackageStep,
  type Params,
  renderTemplate,
  resolveParams,
  type ServiceSpec,
  ShoalError,
} from '@shoal/common';

/** The Debian packages that a service installs on any of its nodes: `nginx`, or `krakend=2.9.0`. */
export async function neededPackages(blueprint: Blueprint, service: ServiceSpec): Promise<string[]> {
  const sites = ['', ...Object.keys(service.perSite ?? {})];
  const names = ['', ...Object.keys(service.perNode ?? {})];
  const variants = sites.flatMap((site) =>
    names.map((name) => resolveParams(blueprint, service, { name, site })),
  );
  const words: string[] = [];
  if (addressReferences(service, { get: () => blueprint }).some(({ via }) => via)) words.push('haproxy');
  for (const params of variants) {
    for (const step of compileSteps(blueprint, params)) {
      if (step.type !== 'package' || (step.manager ?? 'apt') !== 'apt') continue;
      if (await mayRun(step, params)) words.push(await wordOf(step, params));
    }
  }
  return [...new Set(words)];
}

/** A condition that uses facts of the node can't be decided here, so it counts as true. */
async function mayRun({ when }: PackageStep, params: Params): Promise<boolean> {
  if (when === undefined) return true;
  const known =
    /'[^']*'|"[^"]*"|\b(params[\w.]*|supervisor|and|or|not|contains|true|false|nil|empty|blank)\b/g;
  return (
    /[a-z]/i.test(when.replace(known, '')) ||
    (await evaluateCondition(when, { params, supervisor: 'systemd' }))
  );
}

async function wordOf({ id, name: written, version = '' }: PackageStep, params: Params): Promise<string> {
  const name = await renderTemplate(written, id, { params });
  const exact = await renderTemplate(version, name, { params }).catch((cause: unknown) => {
    throw new ShoalError(
      'package-command-impossible',
      `Only a node can find the version of package "${name}": ${version}`,
      {
        hint: `Name the packages instead: shoal package fetch ${name}=VERSION`,
        cause,
      },
    );
  });
  return exact === '' ? name : `${name}=${exact}`;
}
