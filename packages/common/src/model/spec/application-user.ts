import { sha256 } from '../../base/files/sha256.js';

/** The user of an application that names none. Linux allows 32 characters, and no service has an underscore in its name. */
export function applicationUser(service: string): string {
  return service.length <= 28
    ? `app-${service}`
    : `app-${service.slice(0, 19)}_${sha256(service).slice(0, 8)}`;
}
