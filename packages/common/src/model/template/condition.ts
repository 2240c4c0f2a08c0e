import type { Value } from 'liquidjs';
import { problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { type LiquidEngine, loadLiquid } from './liquid.js';
import { templateProblem } from './template-problem.js';

/**
 * Evaluates a Liquid condition such as `supervisor == 'systemd'`. Undefined variables are false. Throws
 * `invalid_input` for syntax errors.
 */
export async function evaluateCondition(expression: string, context: object): Promise<boolean> {
  const liquid = await loadLiquid();
  const { module, engine } = liquid;
  try {
    const scope = new module.Context(context, engine.options, {}, { liquid: engine });
    const value: unknown = await module.toPromise(parseCondition(liquid, expression).value(scope, true));
    return module.isTruthy(value, scope);
  } catch (thrown) {
    throw problemsError([conditionProblem(thrown, expression)], 'condition-invalid', { cause: thrown });
  }
}

/** Checks the syntax of a condition; undefined if it is valid. */
export async function checkCondition(expression: string): Promise<Problem | undefined> {
  const liquid = await loadLiquid();
  try {
    parseCondition(liquid, expression);
    return undefined;
  } catch (thrown) {
    return conditionProblem(thrown, expression);
  }
}

/**
 * Rejects incomplete conditions. The library's `if` ignores text after a complete expression, and treats
 * missing operands as nil.
 */
function parseCondition({ module, engine }: LiquidEngine, expression: string): Value {
  const tokenizer = new module.Tokenizer(expression, engine.options.operators);
  const token = tokenizer.readFilteredValue();
  tokenizer.skipBlank();
  if (!tokenizer.end()) throw new Error(`unexpected ${JSON.stringify(tokenizer.remaining())}`);
  let operands = 0;
  for (const part of token.initial.postfix) {
    if (!module.TypeGuards.isOperatorToken(part)) operands += 1;
    else if (part.operator !== 'not') operands -= 1;
  }
  if (operands !== 1) {
    throw new Error(operands < 1 ? 'an operand is missing' : 'an operator is missing between two values');
  }
  return new module.Value(token, engine);
}

function conditionProblem(thrown: unknown, expression: string): Problem {
  const { message } = templateProblem(thrown, '');
  const single = /[^=!<>]=[^=]/.test(expression) ? '; "==" compares' : '';
  return { message: `condition ${JSON.stringify(expression)}: ${message}${single}` };
}
