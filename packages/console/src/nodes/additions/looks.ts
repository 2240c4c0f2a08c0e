import type { AdditionHostView, AdditionState } from '@shoal/common';
import { type Look, look } from '../../ui/status.js';

/** How the state of an addition is shown. */
export const additionLooks: Readonly<Record<AdditionState, Look>> = {
  checking: look('busy', 'sync', 'checking', 'Checking the hosts, without changing them'),
  waiting: look('warn', 'pause', 'waiting', 'Waiting for you'),
  installing: look('busy', 'sync', 'installing', 'The installation continues if you leave this page'),
  closing: look('busy', 'sync', 'cleaning up', 'Deleting the key from the hosts'),
  finished: look('good', 'check', 'finished', 'All hosts have joined'),
  canceled: look('quiet', 'minus', 'canceled', 'Stopped before all hosts had joined'),
  expired: look('warn', 'behind', 'expired', 'The addition wasn’t finished in time'),
};

/** How the status of a host is shown. */
export const hostLooks: Readonly<Record<AdditionHostView['status'], Look>> = {
  new: look('quiet', 'behind', 'not checked', 'The check has no result yet'),
  unconfirmed: look('warn', 'alert', 'unconfirmed', 'Its host key isn’t confirmed'),
  blocked: look('bad', 'cross', 'check failed', 'It can’t be installed until its problems are fixed'),
  ready: look('good', 'check', 'ready', 'It passed the check'),
  installing: look('busy', 'sync', 'installing', 'The agent is being installed'),
  failed: look('bad', 'cross', 'failed', 'The installation didn’t finish'),
  added: look('good', 'check', 'added', 'It has joined the cluster'),
};
