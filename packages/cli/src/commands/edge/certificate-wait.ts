import { setTimeout as delay } from 'node:timers/promises';
import { type CertificateNodeView, type CertificateView, listed, plainText, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';

const pollMs = 250;

function namesOf(nodes: readonly CertificateNodeView[], wanted: CertificateNodeView['state']): string {
  return listed(
    nodes.filter(({ state }) => state === wanted).map(({ node }) => node),
    5,
  );
}

/**
 * Waits until every connected node that uses a certificate has its newest version in force.
 * @throws ShoalError `step_failed` if a node refuses it, `deadline_exceeded` after `timeoutMs`
 */
export async function waitForNodes(
  context: Pick<CommandContext, 'progress' | 'note'>,
  client: Pick<ControllerClient, 'call'>,
  name: string,
  timeoutMs: number,
): Promise<CertificateView> {
  const deadline = performance.now() + timeoutMs;
  let shown = '';
  for (;;) {
    const view = await client.call('certificate.get', { name });
    const pending = namesOf(view.nodes, 'pending');
    if (pending === '' || performance.now() >= deadline) {
      checkOutcome(view);
      const offline = namesOf(view.nodes, 'offline');
      if (offline !== '') context.note(`Offline nodes will receive it when they reconnect: ${offline}`);
      return view;
    }
    if (pending !== shown) context.progress(() => `Waiting for ${pending} ...\n`);
    shown = pending;
    await delay(pollMs);
  }
}

function checkOutcome({ name, nodes }: CertificateView): void {
  const failed = nodes.find(({ state }) => state === 'failed');
  if (failed !== undefined) {
    throw new ShoalError(
      'certificate-refused',
      `Certificate ${name} is stored, but ${namesOf(nodes, 'failed')} refused it: ${plainText(failed.problem, 600)}`,
      {
        hint: `These nodes keep the version they had. To undo it everywhere: shoal certificate renew ${name} --previous`,
      },
    );
  }
  const pending = namesOf(nodes, 'pending');
  if (pending === '') return;
  throw new ShoalError('wait-timeout', `Certificate ${name} is stored, but not yet in force on ${pending}`, {
    hint: `They continue without this command. To see their state: shoal certificate show ${name}`,
  });
}
