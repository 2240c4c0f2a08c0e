import { ShoalError } from '@shoal/common';
import { withConnection } from '../../client/client.js';
import { findTarget } from '../../client/find-target.js';

/** Ends a context's session on the controller. Returns a warning if it may still be valid. Never rejects. */
export async function endSession(context: string): Promise<string | undefined> {
  try {
    await withConnection(await findTarget({ context }), (client) => client.call('account.logout', {}), {
      timeoutMs: 10_000,
    });
    return undefined;
  } catch (thrown) {
    const { code, message } = ShoalError.from(thrown);
    if (code === 'unauthenticated') return undefined;
    return `warning: The session wasn't ended on the controller. ${message}\nIt expires by itself. To end it sooner, open Account in the console.`;
  }
}
