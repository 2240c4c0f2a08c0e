import t from 'tap';
import { InlineNames } from './inline-names.js';

const choice = { type: 'string', enum: ['a', 'b'] };
const object = (properties: object) => ({ type: 'object', properties });

function distinct(schemas: Record<string, object>) {
  return new InlineNames(Object.keys(schemas)).members(schemas, '');
}

t.test('schemas without a clash stay as they are', async (t) => {
  const schemas = { Key: object({ state: choice, size: { type: 'integer' } }), KeySize: object({}) };
  t.strictSame(distinct(schemas), schemas);
});

t.test("an inline enum or object gets a title if its name is a schema's", async (t) => {
  const Key = object({ state: choice, uses: { type: 'array', items: object({}) } });
  t.hasStrict(distinct({ Key, KeyState: object({}), KeyStateValue: object({}), KeyUsesItem: object({}) }), {
    Key: { properties: { state: { title: 'stateValueValue' }, uses: { items: { title: 'usesItemValue' } } } },
  });
});

t.test('of two inline names that clash, the second gets a title', async (t) => {
  const Plan = object({ nodeAction: choice });
  t.strictSame(distinct({ Plan, PlanNode: object({ action: choice }) }), {
    Plan,
    PlanNode: object({ action: { ...choice, title: 'actionValue' } }),
  });
});
