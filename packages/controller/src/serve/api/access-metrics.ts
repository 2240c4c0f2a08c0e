import type { Notice } from '@shoal/common';
import type { Registry } from 'prom-client';
import { addGauge } from './metric-kinds.js';

/** Adds what would soon lock programs or people out. */
export function addAccessMetrics(registry: Registry, notices: () => Promise<readonly Notice[]>): void {
  const count = (codes: RegExp) => async () =>
    (await notices()).filter(({ code }) => codes.test(code)).length;
  addGauge(
    registry,
    'shoal_api_tokens_expiring',
    'API tokens that expire soon, or expired in the last week.',
    count(/^api-token-(expiring|expired)$/),
  );
  addGauge(
    registry,
    'shoal_console_certificate_problems',
    "Above 0 while the console's own certificate can't be loaded or needs renewal.",
    count(/^console-certificate-(unusable|expiring|expired)$/),
  );
  addGauge(
    registry,
    'shoal_sso_failing',
    "1 while the single sign-on provider can't confirm logins.",
    count(/^sso-failing$/),
  );
}
