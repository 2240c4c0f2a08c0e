import { type LogSampling, parseDuration, samplingDefaults } from '@shoal/common';
import type { LoggedRequest } from '../traffic/request-of-line.js';

/** `logs.sample`, parsed. */
export interface SamplingRule {
  /** 0 to 1. */
  readonly share: number;
  readonly slowSeconds: number;
  readonly statusFrom: number;
  /** For the lines that are kept. They show later readers that others are missing. */
  readonly fields: Readonly<Record<string, string>>;
}

/** Parses the settings, and fills in the defaults. */
export function samplingRule(settings: LogSampling): SamplingRule {
  const { share, slowerThan, statusFrom } = { ...samplingDefaults, ...settings };
  return {
    share: Number.parseFloat(share) / 100,
    slowSeconds: parseDuration(slowerThan) / 1000,
    statusFrom,
    fields: { shoal_sampled: share },
  };
}

/** Whether a request failed or was slow. A good status can hide a broken answer, or a backend that failed first. */
export function isAlwaysKept(request: LoggedRequest, { statusFrom, slowSeconds }: SamplingRule): boolean {
  const {
    status,
    seconds = request.streamSeconds ?? 0,
    body,
    isHeld,
    isRedispatched,
    backendStatus,
  } = request;
  if (status >= statusFrom || seconds > slowSeconds || isHeld || isRedispatched) return true;
  return body === 'truncated' || body === 'abandoned' || backendStatus?.includes(',') === true;
}
