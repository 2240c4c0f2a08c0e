import type { AgentMessage } from '@shoal/common';
import type { Locator, Page } from 'playwright-core';
import type { Behavior } from '../../packages/controller/src/serve/link/fake-agent.test.support.js';
import { button, names, post, type Story } from './story.js';

const { FakeAgent, enroll } = (await import(
  new URL('../../../packages/controller/dist/serve/link/fake-agent.test.support.js', import.meta.url).href
)) as typeof import('../../packages/controller/src/serve/link/fake-agent.test.support.js');

/** Without a loopback address, recipes take it for a host of its own. */
class FakeHost extends FakeAgent {
  override facts = { supervisor: 'systemd', firewall: 'nftables' };

  override send(message: AgentMessage): void {
    super.send({ ...message, ...(message.hello && { hello: { ...message.hello, gossipAddress: '' } }) });
  }
}

/** Three nodes that report systemd, but install nothing. */
export async function joinFakeHosts(story: Story, behavior: Behavior): Promise<void> {
  const { grpc } = story.cluster;
  const { token } = await post<{ token: string }>(story, '/tokens', { uses: names.length });
  for (const name of names) {
    const host = new FakeHost(grpc, await enroll(grpc, token, name));
    story.context.on('close', () => host.close());
    host.behavior = behavior;
    await host.connect();
  }
}

/** The control with exactly this label. */
export const field = (page: Page, label: string): Locator => page.getByLabel(label, { exact: true });

/** Chooses the application's build, and waits until the controller has it. */
export async function uploadBuild(page: Page, name: string, buffer: Buffer): Promise<void> {
  await field(page, 'Build').setInputFiles({ name, buffer, mimeType: 'application/octet-stream' });
  await page.getByText('is uploaded as').waitFor();
}

/** Asks for the plan, and resolves with the spec that was planned. */
export async function review(page: Page): Promise<string> {
  const [request] = await Promise.all([page.waitForRequest(/spec\/plan$/), button(page, 'Review…').click()]);
  await page.getByText('3 of 3 nodes checked, no problems found').waitFor();
  return request.postDataJSON().spec;
}

/** Applies the plan. */
export async function apply(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  await page.getByRole('heading', { name: /^Revision \d+$/ }).waitFor();
}
