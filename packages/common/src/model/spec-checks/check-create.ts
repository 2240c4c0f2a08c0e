import type { DocumentPath } from '../../base/config/yaml-document.js';
import { listed } from '../../base/text/listed.js';
import type { KnownCertificate } from '../certificates/check-certificates.js';
import { coversHost } from '../certificates/covers-host.js';
import type { CreateSpec, Spec } from '../spec/spec.js';
import type { SpecContext } from './check-spec.js';

/** A problem in `create`. */
export interface CreateFinding {
  readonly path: DocumentPath;
  readonly message: string;
  readonly part: 'key' | 'value';
  /** The running revision has the same problem, so it must not block another change. */
  readonly isWarning: boolean;
}

/** The context as it will be when the spec's `create` has taken effect. */
export function withCreated({ create }: Spec, context: SpecContext): SpecContext {
  if (create === undefined) return context;
  const { secrets, certificates } = context;
  const added = Object.entries(create.certificates ?? {})
    .filter(([name]) => !certificates?.known.some((one) => one.name === name))
    .map(([name, { hosts }]): KnownCertificate => ({ name, source: 'cluster', hosts, notAfter: null }));
  return {
    ...context,
    ...(secrets && { secrets: { ...secrets, names: [...secrets.names, ...(create.secrets ?? [])] } }),
    ...(certificates && { certificates: { ...certificates, known: [...certificates.known, ...added] } }),
  };
}

/** Finds existing certificates that lack hosts of `create`, and what a standalone host can't create. */
export function createFindings({ create = {} }: Spec, context: SpecContext): CreateFinding[] {
  const { certificates, runningCreates = [] } = context;
  if (certificates === undefined) return standaloneFindings(create, context);
  return Object.entries(create.certificates ?? {}).flatMap(([name, { hosts }]): CreateFinding[] => {
    if (certificates.hidden?.has(name)) return [];
    const existing = certificates.known.find((one) => one.name === name);
    const missing = hosts.filter((host) => existing !== undefined && !coversHost(existing.hosts, host));
    if (missing.length === 0) return [];
    const before = runningCreates.flatMap((running) => running.certificates?.[name]?.hosts ?? []);
    const command = `shoal certificate add ${name} --cluster ${hosts.map((host) => `--host ${host}`).join(' ')}`;
    return [
      {
        path: ['create', 'certificates', name, 'hosts'],
        message: `certificate "${name}" already exists and isn't valid for ${listed(missing, 5)}; choose another name, or replace it: ${command}`,
        part: 'value',
        isWarning: missing.every((host) => before.includes(host)),
      },
    ];
  });
}

function standaloneFindings(create: CreateSpec, { secrets }: SpecContext): CreateFinding[] {
  const finding = (path: DocumentPath, part: 'key' | 'value', what: string, hint: string): CreateFinding => ({
    path: ['create', ...path],
    message: `creating ${what} needs a controller, and this host is standalone; ${hint}`,
    part,
    isWarning: false,
  });
  return [
    ...(create.secrets ?? []).flatMap((name, index) =>
      secrets?.names.includes(name)
        ? []
        : [finding(['secrets', index], 'value', `secret "${name}"`, secrets?.howToSet(name) ?? 'remove it')],
    ),
    ...Object.keys(create.certificates ?? {}).map((name) =>
      finding(['certificates', name], 'key', `certificate "${name}"`, 'remove it, or join a cluster'),
    ),
  ];
}
