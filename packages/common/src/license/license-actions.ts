import type { NoticeAction } from '../base/errors/notice.js';

/** The action to install a license. `text`: its label. */
export function installLicense(text = 'Install a new license'): NoticeAction {
  return {
    code: 'install-license',
    text,
    command: 'shoal license install FILE',
    link: '/license?install',
  };
}

/** The action to remove an installed license. */
export function removeLicense(licenseId: string, text = 'Remove this license'): NoticeAction {
  return {
    code: 'remove-license',
    text,
    command: `shoal license rm ${licenseId}`,
    link: `/license?remove=${encodeURIComponent(licenseId)}`,
  };
}
