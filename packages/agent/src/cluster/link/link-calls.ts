import type { CallOptions, requestCallback } from '@grpc/grpc-js';
import { coded, fromServiceError, type LinkClient } from '@shoal/common';
import type { TaskController } from '../../converge/context/task-controller.js';
import type { CheckDrain } from '../../converge/drain/progress.js';
import { TransientError } from '../../host/step-error.js';
import type { SignCertificate } from '../../trust/certificates/issuer.js';

const timeoutMs = 10_000;
/** Held requests wait for this answer. The controller gives load balancers 2.5 s. */
const drainTimeoutMs = 4000;

/** What the converger asks the controller, over the link that is open at that moment. */
export function linkCalls(client: () => LinkClient | undefined): {
  readonly sign: SignCertificate;
  readonly tasks: TaskController;
  readonly checkDrain: CheckDrain;
} {
  const call = <T>(
    send: (link: LinkClient, options: CallOptions, done: requestCallback<T>) => unknown,
    ms = timeoutMs,
  ) =>
    new Promise<T>((resolve, reject) => {
      const link = client();
      if (link === undefined) throw new TransientError(coded('controller-unreachable', {}));
      send(link, { deadline: Date.now() + ms }, (failure, answer) =>
        answer === undefined ? reject(fromServiceError(failure)) : resolve(answer),
      );
    });
  return {
    sign: (name, csrPem, service = '') =>
      call((link, options, done) => link.SignCertificate({ name, csrPem, service }, options, done)),
    checkDrain: (question) =>
      call((link, options, done) => link.CheckDrain(question, options, done), drainTimeoutMs),
    tasks: {
      claim: (claim) => call((link, options, done) => link.ClaimTask(claim, options, done)),
      report: (run) => call((link, options, done) => link.ReportTaskRun(run, options, done)),
    },
  };
}
