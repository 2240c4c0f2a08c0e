import type { Plan } from '@shoal/common';
import { test } from 'tap';
import { planMarkdown } from './plan-markdown.js';

const same = {
  against: 'revision 1',
  changes: [],
  blueprints: [],
  secrets: [],
  text: '',
  nodes: [],
  warnings: [],
  rollout: { batches: [] },
};
const markdown = (more: Partial<Plan>) =>
  planMarkdown({ ...same, ...more } as Plan, { onNodes: false, environment: 'prod' });

test('a plan without changes is one line', async (t) => {
  t.equal(markdown({}), '### Shoal plan for `prod`: no changes\n');
});

test("users' text can't leave its code block", async (t) => {
  t.equal(
    markdown({ warnings: ['a\n```\n@all\r```\n  ````'] }),
    '### Shoal plan for `prod`: no changes\n\n**Warnings**\n\n```text\na\n    ```\n@all\\x0d```\n      ````\n```\n',
  );
});

test('a large plan fits into a comment, and keeps its warnings', async (t) => {
  const changes = Array.from(
    { length: 9000 },
    (_, n) => ({ kind: 'added', path: `services.s${n}`, after: 1 }) as const,
  );
  const text = markdown({ changes, warnings: ['Look here'] });
  t.ok(text.length < 65_536);
  t.match(text, /Look here.*```diff\n.*\+ services\.s0: 1\n.*cut here.*\n```\n$/s);
});
