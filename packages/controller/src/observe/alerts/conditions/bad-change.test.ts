import t from 'tap';
import type { RolloutState } from '../../../fleet/rollout/state.js';
import { nextWatch } from '../../watch/after-end.js';
import type { Finding } from '../../watch/finding.js';
import { badChange } from './bad-change.js';

t.test('undoing a revision is only offered while the evidence points to it', async (t) => {
  let watch: NonNullable<RolloutState['watch']> = { status: 'watching', until: 1000, service: '', text: '' };
  const offer = (states: Finding['state'][], isBusy = true) => {
    const all = states.map((state) => ({
      node: 'n',
      service: 'app',
      finding: { state, since: 0, text: '' },
      hasBaseline: true,
      isBusy,
    }));
    watch = nextWatch(watch, 0, all, () => 'it has data');
    return badChange(
      { revision: 3, from: 2, watch, services: ['app'] as readonly string[] } as RolloutState,
      0,
    ).map(({ text, undo }) => [text, undo]);
  };
  const unclear = [['app answers worse than before', undefined]];
  t.same(offer(['bad', 'fine', 'fine']), unclear, 'one frozen backend');
  t.same(offer(['bad', 'fine', 'fine'], false), unclear, 'the same without requests');
  t.same(offer(['bad', 'bad', 'fine']), [['app answers worse after revision 3', 2]]);
  t.same(offer(['doubt', 'doubt', 'doubt']), unclear, 'its database has failed');
});

t.test('only its own services are to be undone', async (t) => {
  const watch = { status: 'alerted', until: 1, service: 'lb', text: '' };
  const rollout = {
    revision: 3,
    from: 2,
    watch,
    policy: {},
    services: ['shop'] as readonly string[],
  } as RolloutState;
  t.equal(badChange(rollout, 0)[0]?.undoCommand, 'shoal revision restore 2 --service shop');
});
