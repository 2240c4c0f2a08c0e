import type { LicenseView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { RemovalDialog } from '../ui/removal-dialog.js';

interface RemoveLicenseProps {
  readonly license: LicenseView;
  readonly id: string;
  readonly onClose: (after?: LicenseView) => void;
}

/** Confirms that an installed license is removed. */
export function RemoveLicense({ license, id, onClose }: RemoveLicenseProps): JSX.Element {
  const remove = async () => onClose(await call('license.remove', { id }));
  return (
    <RemovalDialog title={`Remove the license ${id}?`} remove={remove} onClose={() => onClose()}>
      {license.licenseId === id ? (
        <p>
          The next valid license takes effect immediately. If there is none, the free tier applies. Everything
          that runs keeps running, but nothing can be added beyond the new limits.
        </p>
      ) : (
        <p>
          {license.next.some(({ licenseId }) => licenseId === id)
            ? 'It isn’t in force yet, so nothing changes now. It won’t take effect later.'
            : 'It isn’t in use, so nothing changes.'}
        </p>
      )}
    </RemovalDialog>
  );
}
