import {
  type BlueprintSet,
  checkSpec,
  parseSpec,
  parseYaml,
  runBlueprintChecks,
  type Spec,
} from '@shoal/common';

/** Parses a spec, and checks it against the schemas and the blueprints' own checks. */
export async function checkedSpec(
  text: string,
  blueprints: BlueprintSet,
  context: Parameters<typeof checkSpec>[2],
): Promise<Spec> {
  const [spec, source] = [parseSpec(text, 'c.yaml'), parseYaml(text, 'c.yaml')];
  checkSpec(spec, blueprints, context, source);
  await runBlueprintChecks(spec, blueprints, context.nodes, source);
  return spec;
}
