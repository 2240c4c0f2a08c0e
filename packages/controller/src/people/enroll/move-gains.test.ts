import { createBlueprintSet, type LoadedBlueprint, type Spec } from '@shoal/common';
import t from 'tap';
import { type NodePlace, type RevisionContent, withDecisions } from '../../records/manifests/manifests.js';
import { moveGains } from './move-gains.js';

const blueprints = createBlueprintSet([
  {
    name: 'plain',
    version: '1.0.0',
    parameters: { key: { type: 'string' }, password: { type: 'string', secret: true } },
  },
] as unknown as LoadedBlueprint[]);
const node: NodePlace = { name: 'b1', site: 'berlin' };
const key = (secret: string) => ({ key: { secret } });

function content(service: object): RevisionContent {
  const spec = { cluster: 'harbor', services: { web: { blueprint: 'plain', nodes: 'all', ...service } } };
  return { spec: spec as unknown as Spec, blueprints, secrets: {} };
}
const gains = (...services: object[]) => moveGains(node, 'paris', services.map(content));

t.test('a move gains what only the new site gets', async (t) => {
  t.same(gains({ params: key('a') }), []);
  t.same(gains({ nodes: { site: 'berlin' }, params: key('a') }), []);
  t.same(gains({ nodes: { site: 'paris' }, params: key('a') }), ['secret a']);
  t.same(gains({ nodes: ['b1'], perSite: { paris: key('a') } }), ['secret a']);
  t.same(gains({ params: key('a'), perSite: { berlin: key('b') } }), ['secret a']);
  t.same(gains({ perSite: { paris: { key: { certificate: 'shop' } } } }), ['certificate shop']);
});

t.test('a secret in plain text is a gain, named without its value', async (t) => {
  const params = { password: 'everywhere' };
  t.same(gains({ params, perSite: { paris: { key: 'public' } } }), []);
  t.same(gains({ params, perSite: { paris: { password: 'only there' } } }), ['parameter web.password']);
});

t.test('each revision is judged by itself, because it has its own values', async (t) => {
  t.same(gains({ params: key('a') }, { perSite: { paris: key('a') } }), ['secret a']);
});

t.test('a count that could be placed on the node is a gain', async (t) => {
  const counted = content({ nodes: { site: 'paris' }, count: 1, params: key('a') });
  t.same(moveGains(node, 'paris', [withDecisions(counted, { placement: { web: ['p1'] } })]), ['secret a']);
});

t.test('a renamed node gains what a revision gives to its former name', async (t) => {
  const renamed = { ...node, formerNames: [{ name: 'old', until: 1 }] } as unknown as NodePlace;
  t.same(moveGains(renamed, 'paris', [content({ nodes: ['old'], perSite: { paris: key('a') } })]), [
    'secret a',
  ]);
});
