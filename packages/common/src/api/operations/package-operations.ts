import type { HostPackages, PackageView } from '../../artifacts/packages/package-views.js';
import type { Base64 } from '../../base/numbers.js';
import type { NoInput } from './inputs.js';

/** Packages for hosts. No operation accepts packages: root adds them on the controller's host. */
export interface PackageOperations {
  'package.list': {
    input: NoInput;
    /** Version and host name are those of the controller that leads. */
    output: { version: string; hostname: string; packages: readonly PackageView[] };
  };
  /** Fails with `package-missing` if the controller has no agent of its own version for such a host. */
  'package.get': {
    input: {
      format: 'deb' | 'rpm';
      /** `amd64` or `x86_64`, `arm64` or `aarch64`. @pattern ^[a-z0-9_]{1,20}$ */
      architecture: string;
      /** `ID` and `VERSION_ID` of /etc/os-release: `debian-12`. @maxLength 100 */
      system?: string;
    };
    output: HostPackages;
  };
  'package.download': {
    input: {
      /** Of the file, in hex. Compare it with what you received. @minLength 64 @maxLength 64 */
      sha256: string;
    };
    output: {
      /** The next part of the file, as base64. */
      data: Base64;
    };
    stream: true;
  };
}
