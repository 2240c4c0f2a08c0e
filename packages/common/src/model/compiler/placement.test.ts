import t from 'tap';
import { placementOf } from './placement.js';

t.test('nodes have the same placement when their manifests have the same content', (t) => {
  const services = {
    web: { blueprint: 'web', nodes: 'all', perNode: { n1: {} }, perSite: { paris: {} } },
    api: { blueprint: 'web', nodes: { site: 'berlin' } },
    db: { blueprint: 'web', nodes: ['n4'] },
  } as const;
  const placement = (name: string, site: string): string => placementOf({ services }, { name, site });
  t.equal(placement('n2', 'rome'), placement('n3', 'oslo'));
  const all = [placement('n1', 'rome'), placement('n2', 'rome'), placement('n2', 'paris')];
  t.equal(new Set([...all, placement('n2', 'berlin'), placement('n1', 'paris')]).size, 5);
  t.not(placement('n4', 'rome'), placement('n3', 'rome'), 'a service names it');
  t.end();
});
