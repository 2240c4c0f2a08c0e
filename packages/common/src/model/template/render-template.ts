import { problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { loadLiquid, parseTemplate, renderParsed } from './liquid.js';
import { templateProblem, undefinedVariable } from './template-problem.js';

/**
 * Renders a Liquid template with the variables in `context`. Undefined variables (except in `if` and before
 * `default`) and unknown filters are errors. So are more than 5 s, 4 Mi characters and list entries created
 * on the way, or 4 Mi characters of output. Other files can't be read. Throws `invalid_input` with the
 * position: `nginx.conf:12:5: undefined variable params.prot; did you mean "port"?`. `name`: the template's
 * name in messages.
 */
export async function renderTemplate(text: string, name: string, context: object): Promise<string> {
  const liquid = await loadLiquid();
  try {
    return await renderParsed(liquid, parseTemplate(liquid, text, name), context);
  } catch (thrown) {
    throw problemsError([templateProblem(thrown, name, context)], 'template-invalid', { cause: thrown });
  }
}

/** Like `renderTemplate`, where only a part of the context is known: undefined variables are empty. */
export async function renderLeniently(text: string, context: object): Promise<string> {
  const liquid = await loadLiquid();
  return renderParsed(liquid, parseTemplate(liquid, text, ''), context, false);
}

/**
 * Checks a template without rendering it: syntax, unknown tags and filters and, with `parameters`, undeclared
 * uses of `params.NAME`. Empty if it is valid.
 */
export async function checkTemplate(
  text: string,
  name: string,
  parameters?: Readonly<Record<string, unknown>>,
): Promise<Problem[]> {
  const { engine } = await loadLiquid();
  try {
    const parsed = engine.parse(text, name);
    if (parameters === undefined) return [];
    const { globals } = await engine.analyze(parsed, { partials: false });
    return (globals['params'] ?? []).flatMap(({ segments, location }) => {
      const [, parameter] = segments;
      if (typeof parameter !== 'string' || parameter in parameters) return [];
      const message = undefinedVariable(`params.${parameter}`, { params: parameters });
      return [{ message, position: { file: name, line: location.row, column: location.col } }];
    });
  } catch (thrown) {
    return [templateProblem(thrown, name)];
  }
}
