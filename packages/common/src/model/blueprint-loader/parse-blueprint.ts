import { didYouMean } from '../../base/config/nearest.js';
import { validationProblems } from '../../base/config/validate.js';
import { compileSchema, type Validator } from '../../base/config/validator.js';
import { type DocumentPath, parseYaml, type YamlDocument } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import { type Problem, ShoalError } from '../../base/errors/shoal-error.js';
import { sha256 } from '../../base/files/sha256.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { canonicalJson } from '../../wire/identity/canonical-json.js';
import { templateParameters } from '../adapters/adapters.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { LoadedBlueprint } from '../blueprint/blueprint-set.js';
import { withKind } from '../blueprint/kind.js';
import type { Step, TemplateSource } from '../blueprint/step.js';
import { checkTemplate } from '../template/render-template.js';
import { type BlueprintFiles, blueprintFile, templatesFolder } from './blueprint-files.js';
import { blueprintSchema } from './blueprint-schema.js';
import { checkBlueprint, hasText } from './check-blueprint.js';

const blueprintValidator: Validator<Blueprint> = compileSchema<Blueprint>(blueprintSchema);

/** The result of checking a blueprint's files. */
export interface BlueprintInspection {
  /** The `blueprint.yaml`; absent if it doesn't exist or isn't YAML. */
  readonly document?: YamlDocument;
  /**
   * Absent if `blueprint.yaml` doesn't fit the schema. If there are problems, it can be inspected but not
   * used.
   */
  readonly blueprint?: LoadedBlueprint;
  /** All problems with their positions. */
  readonly problems: readonly Problem[];
}

/** Parses a blueprint and inlines its template files. Throws `invalid_input` with all problems. */
export async function parseBlueprint(files: BlueprintFiles): Promise<LoadedBlueprint> {
  const { blueprint, problems } = await inspectBlueprint(files);
  if (blueprint === undefined || problems.length > 0) throw problemsError(problems, 'blueprint-invalid');
  return blueprint;
}

/** The same, but returns the problems instead of throwing. */
export async function inspectBlueprint(files: BlueprintFiles): Promise<BlueprintInspection> {
  const document = readDocument(files);
  if (ShoalError.is(document))
    return { problems: document.problems.length > 0 ? document.problems : [{ message: document.message }] };
  const faults = validationProblems(document, blueprintValidator);
  if (faults.length > 0) return { document, problems: [...faults, ...(await templateFaults(files))] };
  const written = document.value as Blueprint;
  const problems = await checkBlueprint(document, written);
  const inlining = { document, written, files, problems };
  const steps: Step[] = [];
  for (const [index, step] of written.steps.entries()) {
    if (hasText(step) && typeof step.template === 'string') {
      const place = ['steps', index, 'template'];
      steps.push({ ...step, template: await inline(step.template, `step "${step.id}"`, place, inlining) });
    } else steps.push(step);
  }
  const checks =
    typeof written.checks === 'string'
      ? { checks: await inline(written.checks, 'checks', ['checks'], inlining) }
      : {};
  return {
    document,
    blueprint: withKind({ ...written, ...checks, steps, directory: files.place }),
    problems,
  };
}

function readDocument({ place, texts }: BlueprintFiles): YamlDocument | ShoalError {
  const text = texts.get(blueprintFile);
  const path = `${place}/${blueprintFile}`;
  if (text === undefined) return new ShoalError('blueprint-layout-invalid', `${path} doesn't exist`);
  try {
    return parseYaml(text, path);
  } catch (thrown) {
    return ShoalError.from(thrown);
  }
}

/** Problems of the template files themselves. */
async function templateFaults({ place, texts }: BlueprintFiles): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const [name, text] of texts) {
    if (name !== blueprintFile) problems.push(...(await checkTemplate(text, `${place}/${name}`)));
  }
  return problems;
}

interface Inlining {
  readonly document: YamlDocument;
  readonly written: Blueprint;
  readonly files: BlueprintFiles;
  readonly problems: Problem[];
}

/** Reads a template file. If it doesn't exist, reports that at `place` and returns its name. */
async function inline(
  name: string,
  user: string,
  place: DocumentPath,
  { document, written, files, problems }: Inlining,
): Promise<string | TemplateSource> {
  const path = `${files.place}/${templatesFolder}/${name}`;
  const text = files.texts.get(`${templatesFolder}/${name}`);
  if (text !== undefined) {
    problems.push(...(await checkTemplate(text, path, templateParameters(written))));
    return { name, text };
  }
  const present = [...files.texts.keys()].map((file) => file.slice(templatesFolder.length + 1));
  const message = `${user}: template ${path} doesn't exist${didYouMean(name, present)}`;
  problems.push({ message, position: document.positionOf(place) });
  return name;
}

/** The SHA-256 hash (hex) of a blueprint's content. It doesn't depend on where the blueprint is from. */
export const blueprintHash: (blueprint: LoadedBlueprint) => string = memoizeByIdentity((blueprint) =>
  sha256(canonicalJson({ ...blueprint, directory: '' })),
);
