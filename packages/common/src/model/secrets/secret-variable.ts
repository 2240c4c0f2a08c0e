import type { JsonSchema } from '../../base/config/validator.js';

const secretName =
  /PASSW|PASSPHRASE|SECRET|TOKEN|CREDENTIAL|WEBHOOK|(PASS|PWD|KEYS?|SALT)\d*(_|$)|(^|_)(PW|PIN|PSK|PAT|PEPPER|DSN)(_|$)|(AUTH|AUTHORIZATION|COOKIE|LICENSE)$/;
/** Settings about a secret, such as TOKEN_TTL. */
const settingName =
  /_(FILE|PATH|DIR|NAME|TYPE|PREFIX|ALGORITHM|LENGTH|SIZE|TTL|TIMEOUT|LIFETIME|SECONDS|MINUTES|HOURS|DAYS|ENABLED)$/;
const switchValue = /^(|true|false|yes|no|on|off|null|none|\d{1,3})$/i;
/** A login in an address, a private key, a password's hash, or a password among other settings. */
const secretValue =
  /:\/\/[^\s:/@]{0,200}(:\S{1,200})?@|@(tcp|unix)\(|PRIVATE KEY|^Bearer |\$(2[aby]|argon2\w{1,2})\$|(pass|password|pwd|secret|token|key|sig)"? ?[=:]/i;

function hasRandomPart(value: string): boolean {
  return value.split(/[^A-Za-z0-9+]/).some((part) => part.length >= 20 && /\d/.test(part));
}

/** A guess from an environment variable's name and value. Users can overrule it. */
export function isSecretVariable(name: string, value: string): boolean {
  if (switchValue.test(value.trim())) return false;
  const upper = name.toUpperCase();
  return (
    (secretName.test(upper) && !settingName.test(upper)) || secretValue.test(value) || hasRandomPart(value)
  );
}

const credentialName =
  /(PASSWORD|PASSWD|PASSPHRASE|SECRET|TOKEN|AUTHORIZATION|_PASS|_PWD|(API|ACCESS|APP|ENCRYPTION|MASTER|PRIVATE|SECRET|SIGNING)_?KEY(_BASE)?)$/;
const addressWithPassword = /^[\w+:]{1,30}:\/\/[^\s:/@]{0,200}:[^\s/@]{1,200}@/;

/** A narrower guess, for any named value, and for warnings that users can't overrule. */
export function isCredential(name: string, value: string): boolean {
  const isPathOrVariable = /^(\/[a-z]+\/[\w./-]+|\$\{\w+\}|\$[A-Z_]+)$/.test(value);
  if (switchValue.test(value.trim()) || isPathOrVariable) return false;
  return credentialName.test(name.toUpperCase().replace(/[-.]/g, '_')) || addressWithPassword.test(value);
}

/** Whether the entries of a mapping with this key can be secrets. Load balancers refuse to send one to clients. */
export function takesSecrets(mapping: unknown): boolean {
  return mapping !== 'responseHeaders';
}

/** The parameter that takes the secret entries of another, as `secretEnvironment` does for `environment`. */
export function secretCounterpart(
  parameters: Readonly<Record<string, JsonSchema>>,
  name: string,
): string | undefined {
  const other = `secret${name.charAt(0).toUpperCase()}${name.slice(1)}`;
  return parameters[other]?.['secret'] === true && parameters[other]['type'] === 'object' ? other : undefined;
}
