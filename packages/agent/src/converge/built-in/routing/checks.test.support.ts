import {
  type BlueprintSet,
  builtinBlueprintsDir,
  checkSpec,
  loadBlueprints,
  type Params,
  parseSpec,
  parseYaml,
  runBlueprintChecks,
  ShoalError,
} from '@shoal/common';

/** The built-in blueprints. */
export const blueprints: BlueprintSet = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = [{ name: 'lb', site: 'here' }];

/** The problems of a spec, as `line:column message`. */
export async function problemsOfSpec(text: string): Promise<string[]> {
  const [spec, source] = [parseSpec(text, 'cluster.yaml'), parseYaml(text, 'cluster.yaml')];
  try {
    checkSpec(spec, blueprints, { nodes, secrets: { names: ['key'], howToSet: () => '' } }, source);
    await runBlueprintChecks(spec, blueprints, nodes, source);
    return [];
  } catch (thrown) {
    const { problems } = ShoalError.from(thrown);
    return problems.map(({ position, message }) => `${position?.line}:${position?.column} ${message}`);
  }
}

/** The problems of a load balancer with these parameters, each after its place in them. */
export async function problems(blueprint: string, params: Params): Promise<string[]> {
  const services = {
    web: { blueprint: 'nginx', nodes: [] },
    portless: { blueprint: 'blocklist', nodes: [] },
    lb: { blueprint, nodes: 'all', params },
  };
  const found = await problemsOfSpec(JSON.stringify({ cluster: 'test', services }));
  return found.map((problem) => problem.replace(/^\S+ services\.lb\.params\./, ''));
}

/** A backend. */
export const web = { service: 'web', port: 8080 };
/** Parameters with one virtual host. */
export const site = (more: Params): Params => ({
  backends: { web },
  sites: [{ hosts: ['a.example'], ...more }],
});
/** The same, with these routes. */
export const routes = (...list: Params[]): Params => site({ routes: list });
