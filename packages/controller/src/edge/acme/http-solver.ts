import { listed, ShoalError } from '@shoal/common';
import type { ChallengeAnswers } from '../../fleet/certificate-delivery/certificate-delivery.js';
import type { Solver } from './run-order.js';

/**
 * HTTP-01. Balancers answer every token for the ordered hosts, so no challenge has to reach them.
 * @throws ShoalError `acme-no-balancer`
 */
export function httpSolver({ answering, missing }: ChallengeAnswers, report: (text: string) => void): Solver {
  if (answering.length === 0) {
    const [why, hint] =
      missing.length === 0
        ? [
            'no node runs one that supports it',
            'Run the newest haproxy or nginx-lb on port 80, or use a DNS provider (--dns-provider).',
          ]
        : [`${listed(missing, 5)} didn't confirm the change`, `See why: shoal node show ${missing[0]}`];
    throw new ShoalError('acme-no-balancer', `No balancer can answer the HTTP-01 challenge: ${why}`, {
      hint,
    });
  }
  report(`HTTP-01 challenges are answered by ${listed(answering, 5)}`);
  if (missing.length > 0) {
    report(`Warning: ${listed(missing, 5)} didn't confirm the change. Validation fails if the CA asks there`);
  }
  return {
    type: 'http-01',
    hint: 'Check that the name points to the balancers, and that the CA can reach them on port 80.',
    prove: (proofs, validate) => validate(proofs),
  };
}
