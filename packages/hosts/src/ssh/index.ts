export { fingerprintCommand, type HostKey, hostKeyOf } from './host-key.js';
export { Logins } from './logins.js';
export type { Connect, Remote, RunOptions, RunResult } from './remote.js';
export { Ssh, type SshOptions } from './ssh.js';
export { destinationOf, parseFingerprint, parseTarget, type Target, type TargetInput } from './target.js';
