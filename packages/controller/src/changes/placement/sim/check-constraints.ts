import { fits, type GroundTruth, takes } from './truth.js';

/** A node replaces a lost one when it has been back for this many seconds, or for `moveAfter`. */
export const replacesAfter = 40;

/** The promises about nodes that an answer breaks. */
export function* brokenConstraints(truth: GroundTruth): Generator<string> {
  const { service, answer, count, before, after, live } = truth;
  if (answer.nodes.length !== after.length) yield 'a node is unknown or listed twice';
  if (after.length > count) yield 'too many instances';
  for (const node of after) {
    const isValid = (before.includes(node) ? fits : takes)(service, node, truth.finally(node));
    if (!isValid) yield `it can't be on ${node.name}`;
    const replaces = !before.includes(node) && before.length === count && !service.spreads;
    const onlyLost = before.every((old) => after.includes(old) || truth.isGone(old));
    const allFit = before.every((old) => fits(service, old, truth.ever(old)));
    if (replaces && onlyLost && allFit && !truth.isSettled(node, replacesAfter))
      yield `${node.name} has only just returned`;
  }
  const free = truth
    .free(after)
    .filter((node) => after.length < count || truth.isSettled(node, replacesAfter));
  if (live.length < count && free.length > 0) yield `an instance is missing, but ${free[0]?.name} is free`;
  if (!truth.isEven(live)) yield 'the sites are uneven';

  const stopped = before.filter((node) => !after.includes(node));
  const unforced = stopped.filter((node) => fits(service, node, truth.ever(node)));
  if (after.length < count && unforced.length > 0) yield `${unforced[0]?.name} stops without a replacement`;
  const keepsIdle = after.some((node) => before.includes(node) && !truth.serves(node));
  if (!service.spreads && keepsIdle && unforced.some((node) => truth.serves(node)))
    yield "an instance that serves stops before one that doesn't";

  const expected = [
    ...after.filter((node) => !before.includes(node)).map(({ name }) => `start ${name}`),
    ...stopped.map(({ name }) => `stop ${name}`),
  ];
  const listed = answer.changes.map(({ action, node }) => `${action} ${node}`);
  if (expected.sort().join() !== listed.sort().join()) yield `it lists [${listed}] instead of [${expected}]`;
}
