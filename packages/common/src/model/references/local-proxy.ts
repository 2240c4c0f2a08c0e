import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { mainPort } from '../manifest/backend-ports.js';
import type { ProxyTarget } from '../manifest/manifest.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { Params, Spec } from '../spec/spec.js';

/** How a local proxy reaches a service; undefined unless it has a primary, and the same ports on all its nodes. */
export function proxyTarget(spec: Spec, name: string, blueprints: BlueprintSet): ProxyTarget | undefined {
  const port = mainPort(spec, name, blueprints);
  const service = spec.services[name];
  const blueprint = service && port && blueprints.get(service.blueprint);
  if (!blueprint) return undefined;
  const checks = resolveEachLayer(blueprint, service).map(({ params }) =>
    /^http:\/\/[^/]+:(\d+)(\/[\w./?=&%-]*)$/.exec(
      substitute(blueprint.health?.primary ?? '', blueprint, params),
    ),
  );
  const [, checkPort, checkPath] = checks[0] ?? [];
  const isUniform = checks.every((check) => check?.[1] === checkPort && check?.[2] === checkPath);
  return checkPath && isUniform ? { port, checkPort: Number(checkPort), checkPath } : undefined;
}

/** Whether the service may run in a container that doesn't share the host's loopback interface. */
export function isBridged(blueprint: Pick<Blueprint, 'process' | 'variables'>, params: Params): boolean {
  return !['', 'host'].includes(substitute(blueprint.process.container?.network ?? '', blueprint, params));
}

/** Fills in `{{ params.NAME }}`, also within the variables that a template prints. Only a node can render the rest. */
function substitute(
  template: string,
  { variables = {} }: Pick<Blueprint, 'variables'>,
  params: Params,
): string {
  return template
    .replace(/\{\{ *(\w+) *\}\}/g, (output, name) => variables[name] ?? output)
    .replace(/\{\{ *params\.(\w+) *\}\}/g, (_, name) => String(params[name]));
}
