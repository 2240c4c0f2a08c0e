import t from 'tap';
import { orderedServicesOn, placementOf } from './placement.js';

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

t.test(
  "a node's services keep the spec's order, but follow what they need, also through other nodes",
  async (t) => {
    const services = {
      lb: { blueprint: 'web', nodes: 'all', needs: ['api'] },
      web: { blueprint: 'web', nodes: ['n1', 'n1'] },
      api: { blueprint: 'web', nodes: ['n2'], needs: ['db'] },
      logs: { blueprint: 'web', nodes: { site: 'rome' } },
      db: { blueprint: 'web', nodes: ['n1'] },
    } as const;
    t.strictSame(orderedServicesOn({ services }, { name: 'n1', site: 'rome' }), ['db', 'lb', 'web', 'logs']);
    t.strictSame(orderedServicesOn({ services }, { name: 'n3', site: 'oslo' }), ['lb']);
  },
);
