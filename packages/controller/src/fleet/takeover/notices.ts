import {
  type ControllerPlace,
  type ControllerView,
  createNotice,
  type Notice,
  ShoalError,
} from '@shoal/common';

const subject = { kind: 'controller', name: '' } as const;
const takeOver = { code: 'take-over', command: 'shoal controller take-over', link: null };

/** `ctl2 (10.0.0.2:9898)` */
export function placeText(place: ControllerPlace | null): string {
  return place === null ? 'another host' : `${place.host} (${place.addresses.join(', ')})`;
}

/** Why a controller on standby changes nothing. */
export function standbyNotice({ active }: ControllerView): Notice {
  return createNotice({
    code: 'controller-standby',
    severity: 'critical',
    subject,
    text: `This controller is on standby and changes nothing: the one on ${placeText(active)} manages the cluster`,
    actions: [{ ...takeOver, text: 'Stop this controller, or make it the active one' }],
  });
}

/** What agents are told by a controller on standby. */
export function standbyError({ active }: ControllerView): ShoalError {
  return new ShoalError(
    'controller-standby',
    `This controller is on standby. The one on ${placeText(active)} manages the cluster`,
    { hint: "If the agent doesn't follow by itself, set cluster.controller in agent.yaml to that address." },
  );
}

/** What needs attention on a controller that isn't on standby. */
export function takeoverNotices({ role, active, standby }: ControllerView): Notice[] {
  if (role === 'waiting' && active !== null) {
    const text = `This controller's data was copied or restored. Nodes still look for the controller on ${placeText(active)}`;
    const actions = [{ ...takeOver, text: 'Move them to this controller' }];
    return [createNotice({ code: 'controller-not-taken-over', subject, text, actions })];
  }
  const command = 'systemctl disable --now shoal-controller';
  return standby.map((other) =>
    createNotice({
      code: 'controller-duplicate',
      subject: { ...subject, name: other.host },
      text: `A second controller of this cluster is running on ${placeText(other)}. It is on standby and changes nothing`,
      actions: [{ code: 'stop-controller', text: `Stop it on ${other.host}`, command, link: null }],
    }),
  );
}
