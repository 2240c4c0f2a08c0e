/** Repeats the last result for the same argument. */
export function memoizeLast<A extends object | string, R>(compute: (argument: A) => R): (argument: A) => R {
  let lastArgument: A | undefined;
  let lastResult: R;
  return (argument) => {
    if (argument !== lastArgument) {
      lastResult = compute(argument);
      lastArgument = argument;
    }
    return lastResult;
  };
}
