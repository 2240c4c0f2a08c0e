import { ShoalError } from '@shoal/common';
import type { FastifyInstance } from 'fastify';
import type { Store } from '../../base/store/store.js';
import { userEvent } from '../../observe/timeline/request-events.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { type AuditLog, outcomeOf } from '../../records/audit/audit.js';
import { bodyLimit, bodyOf, bodySchema } from '../../records/feature/request-body.js';
import { restPrefix } from '../../records/feature/rows.js';
import { acceptInvitation, invitedUser } from './invitations.js';

export interface InvitationRoutesDeps {
  readonly store: Store;
  readonly audit: AuditLog;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly now: () => number;
}

const checkBody = bodySchema('token');
const acceptBody = bodySchema('token', 'password');

/**
 * Adds the routes for the links of invitations and password resets. They need no rate limit: tokens can't be
 * guessed, and no password is hashed without a valid one.
 */
export function addInvitationRoutes(
  app: FastifyInstance,
  { store, audit, timeline, now }: InvitationRoutesDeps,
): void {
  const refuse =
    (address: string) =>
    async (error: unknown): Promise<never> => {
      const actor = { name: '', door: 'http', address } as const;
      if (ShoalError.from(error).reason === 'invitation-invalid')
        await audit.record({
          at: now(),
          actor,
          operation: 'user.set-password',
          input: {},
          outcome: outcomeOf(error),
        });
      throw error;
    };

  app.post(`${restPrefix}/invitation/check`, { bodyLimit }, async (request) => {
    const { token = '' } = bodyOf(request, checkBody);
    const { name } = await invitedUser(store, token, now()).catch(refuse(request.ip));
    return { name };
  });

  app.post(`${restPrefix}/invitation`, { bodyLimit }, async (request) => {
    const { token = '', password = '' } = bodyOf(request, acceptBody);
    const address = request.ip;
    const { name } = await acceptInvitation(store, { token, password, address }, now()).catch(
      refuse(address),
    );
    timeline.add(userEvent(name, 'set a password with a one-time link'));
    return { name };
  });
}
