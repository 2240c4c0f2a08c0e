import type { Manifest, ManifestService, MemberView } from '@shoal/common';
import t from 'tap';
import { freeGrant } from '../../trust/lease/lease-machine.js';
import type { StepFailed } from '../model/step-failed.js';
import { oneService } from '../testing/one-service.test.support.js';
import { renderManifest } from './render-manifest.js';
import { RenderedPools } from './rendered-pools.js';

const web = oneService('web', 'nginx', 1, { listenPort: 8080 });
const lb = oneService('lb', 'haproxy', 1, { service: 'web', backendPort: 8080 });
const directory = t.testdir();

/** The pool of `web` on the node `one`, where it is new. `elsewhere`: the tag `svc` of the node `two`. */
async function poolWith(order: readonly Manifest[], elsewhere = ''): Promise<string[] | undefined> {
  const member = (name: string, host: string, svc: string): MemberView => {
    return { name, address: `${host}:9896`, state: 'alive', tags: { svc }, incarnation: 1, since: 0 };
  };
  const members = [member('one', '192.0.2.1', 'lb:h'), member('two', '192.0.2.2', elsewhere)];
  const node = { name: 'one', site: 'here', address: '192.0.2.1' };
  const pools = new RenderedPools({});
  await renderManifest(
    { ...lb, services: order.flatMap(({ services }) => services) },
    { node, facts: {}, members, lease: freeGrant },
    { supervisor: 'systemd', directoryOf: () => directory, pools, sizeOf: () => 1, proxiesOn: () => [] },
  );
  return pools.received['web']?.map(({ name }) => name);
}

t.test(
  'a load balancer uses a new service that starts before it on its node, if no other node has it',
  async (t) => {
    t.same(await poolWith([web, lb]), ['one']);
    t.same(await poolWith([lb, web]), []);
    t.same(await poolWith([web, lb], 'web:h'), ['two']);
  },
);

t.test("a service that can't be rendered fails with the code of its cause", async (t) => {
  const codeWith = (fields: Partial<ManifestService>) =>
    poolWith([{ ...web, services: web.services.map((one) => ({ ...one, ...fields })) }]).catch(
      ({ failure }: StepFailed) => failure.parts?.[0]?.code,
    );
  t.equal(await codeWith({ variables: { a: '{{ missing }}' } }), 'render-failed');
});
