import type { ReceivedResponse, StreamRequest, StreamResponse } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';

/** How long a node may take to start a stream, or to answer a part, ms. */
export const partMs = 25_000;

/** Passes a part of a stream to its node. `end` has the command's result if there is no `progress`. */
export async function exchangePart(
  agent: ReturnType<Nodes['ask']>,
  command: { readonly service: string; readonly action: string },
  { stream, input = '', ...offsets }: StreamRequest & { readonly stream: string },
): Promise<{ readonly progress?: StreamResponse; readonly end: ReceivedResponse<'action'> }> {
  const part = { ...offsets, input: Buffer.from(input, 'base64') };
  const end = await agent.action({ ...command, stream, part }, partMs);
  if (!end.progress) return { end };
  const { inputOffset, output } = end.progress;
  return { progress: { inputOffset, output: output.toString('base64') }, end };
}
