import { coded, servicesOfTags } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { callsStepIds } from '../proxy/calls-steps.js';
import { proxyProblem } from '../proxy/local-proxy.js';
import { proxyStartStep } from '../proxy/proxy-steps.js';
import { waitHandler } from '../steps/wait.js';
import type { AttemptContext } from './attempt-context.js';
import { stepContext } from './step-context.js';

/**
 * If this step has started a new local proxy, waits until it finds a primary, before the service gets its address.
 * Later changes don't wait, because they may be the repair of that database.
 * The proxy for calls gets its links before it starts, and never waits for an instance. Throws StepError.
 */
export async function awaitProxy(
  { id }: RenderedStep,
  service: RenderedService,
  attempt: AttemptContext,
): Promise<void> {
  const { name, calls } = service;
  if (calls && id === callsStepIds.unit) {
    const local = attempt.rendering.current?.services.map((one) => one.name) ?? [];
    return attempt.calls.add(name, calls, local);
  }
  if (calls && id === callsStepIds.start) return attempt.calls.ready(name);
  const proxy = service.localProxies?.find((one) => proxyStartStep(one) === id);
  if (proxy === undefined || !attempt.journal.hasBegun(service.name, id)) return;
  // Nodes that need each other's services can come in any order.
  if (!attempt.facts().members.some(({ tags }) => Object.hasOwn(servicesOfTags(tags), proxy.service))) return;
  const status = { kind: 'url', url: `http://${proxy.status}/` } as const;
  const wait = { id, type: 'wait', for: status, intervalMs: 200, timeoutMs: 30_000 } as const;
  await waitHandler
    .apply(wait, { ...stepContext(service, id, attempt), output: () => {} })
    .catch((thrown: unknown) => {
      if (!(thrown instanceof StepError)) throw thrown;
      throw new StepError(
        coded('proxy-not-ready', { detail: proxyProblem(proxy, thrown.parts[0]?.args?.['detail'] ?? '') }),
      );
    });
}
