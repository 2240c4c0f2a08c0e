import { jsonObject, lengthOfTime, plainText } from '@shoal/common';
import { Refusal } from './provider.js';
import { type ProviderAnswer, type Route, request } from './request.js';
import type { CloudflareSettings } from './settings.js';

/** Cloudflare blocks all calls for five minutes once its limit is exceeded. */
const blockedMs = 300_000;
/** Codes for a malformed, invalid or insufficient token. They also come with status 400. */
const tokenCodes: readonly unknown[] = [6003, 9109, 10000];
/** The code for an identifier that doesn't exist. */
const unknownZoneCode = 7003;

/**
 * Reads the zone's security level, or sets it to `value`.
 *
 * @returns the level in the answer
 * @throws Refusal if Cloudflare did nothing; other errors leave that open
 */
export async function securityLevel(zone: CloudflareSettings, route: Route, value?: string): Promise<string> {
  const answer = await request(
    `${zone.api}/zones/${zone.zone}/settings/security_level`,
    {
      ...(value === undefined ? { method: 'GET' } : { method: 'PATCH', body: { value } }),
      tokenFile: zone.tokenFile,
    },
    route,
  );
  const { success, errors, result } = jsonObject(answer.text) ?? {};
  if (answer.status !== 200 || success !== true)
    throw errorOf(zone, answer, Array.isArray(errors) ? errors : []);
  const { value: level, editable } = (result ?? {}) as { value?: unknown; editable?: unknown };
  if (typeof level !== 'string' || !/^\w{1,40}$/.test(level))
    throw new Error("Cloudflare's answer has no security level");
  if (editable === false)
    throw new Refusal("Cloudflare doesn't allow changing this zone's security level. Check the zone's plan");
  return level;
}

function errorOf(
  { zone, tokenFile }: CloudflareSettings,
  { status, waitMs }: ProviderAnswer,
  errors: readonly ({ readonly code?: unknown; readonly message?: unknown } | null)[],
): Error {
  const [first] = errors;
  const detail = first
    ? plainText(`status ${status}, code ${first.code}: ${first.message}`)
    : `status ${status}`;
  if (status === 429) {
    const ms = waitMs || blockedMs;
    return new Refusal(
      `Cloudflare's limit of API requests is reached. The next try is after ${lengthOfTime(ms)}`,
      ms,
    );
  }
  if (status >= 500) return new Error(`Cloudflare is unavailable (${detail})`);
  if (status === 401 || (status === 403 && first) || tokenCodes.includes(first?.code)) {
    return new Refusal(
      `Cloudflare refused the API token (${detail}). It was revoked, has expired, or lacks a permission. ` +
        `Create a token with "Zone Settings: Edit" for this zone, and save it in ${tokenFile}. No restart is needed`,
    );
  }
  if (first?.code === unknownZoneCode)
    return new Refusal(
      `Cloudflare doesn't know the zone ${zone} (${detail}). Correct cloudflareZone in controller.yaml`,
    );
  if (status >= 300) return new Refusal(`Cloudflare refused the request (${detail})`);
  return new Error(`Cloudflare didn't confirm the request (${detail})`);
}
