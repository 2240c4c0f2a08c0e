import { getOrAdd } from './maps.js';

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

/** Computes once for each object, which must not change afterwards. The result lives as long as the object. */
export function memoizeByIdentity<A extends object, R>(compute: (argument: A) => R): (argument: A) => R {
  const results = new WeakMap<A, R>();
  return (argument) => getOrAdd(results, argument, () => compute(argument));
}

/** The same for each pair of objects. The result lives as long as both. */
export function memoizeByIdentities<A extends object, B extends object, R>(
  compute: (first: A, second: B) => R,
): (first: A, second: B) => R {
  const withFirst = memoizeByIdentity((first: A) => memoizeByIdentity((second: B) => compute(first, second)));
  return (first, second) => withFirst(first)(second);
}
