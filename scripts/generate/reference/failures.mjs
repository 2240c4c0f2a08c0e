import { failureTexts } from '../../../packages/common/dist/index.js';
import { code, escaped, table } from './markdown.mjs';

export const title = 'Failure codes';
export const source = code('packages/common/src/base/errors/failure-texts.ts');
export const blocks = [
  `When a change fails on a node, \`shoal rollout show --json\` and \`shoal node show --json\` have a \`failure\`. Its \`message\` is
for people, and may change. Its \`parts\` say the same for programs: each has a stable \`code\` and its \`args\`. The first part
is the root cause. Later ones add what followed from it, or advice.`,
  `Use the message if a code is unknown to you, or if \`parts\` is absent. It is absent for services outside your
scope, and an outdated agent may send none.`,
  `Events, notices and a rollout's steps and watch can quote a failure in their \`text\`. Then their \`failure\` has the quote and
its \`parts\`.`,
  `Below, \`{name}\` is an argument, and \`{cause}\` is the text of the earlier parts. \`{detail}\` is free text, such as a program's
error or the measured figures. A cause without a code of its own is \`other\`.`,
  table(
    ['code', 'message'],
    Object.entries(failureTexts).map(([name, text]) => [code(name), escaped(text.apply ?? text)]),
  ),
];
