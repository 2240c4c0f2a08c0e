import { isWayBackRefusal } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../data/api/api-error.js';
import { Checkbox } from './checkbox.js';

interface WayBack {
  /** Sends a change, and tells it whether the person has chosen to go back anyway. */
  send<T>(change: (isAccepted: boolean) => Promise<T>): Promise<T>;
  /** Appears once the controller has stopped the change before a migration or an old secret. */
  readonly checkbox: JSX.Element | null;
}

export function useWayBack(): WayBack {
  const [isAccepted, setAccepted] = useState<boolean>();
  return {
    send: (change) =>
      change(isAccepted === true).catch((thrown: unknown) => {
        const error = ApiError.from(thrown);
        if (!isWayBackRefusal(error) || isAccepted) throw error;
        setAccepted(false);
        // The controller's hint names the command's flags.
        throw new ApiError({ code: error.code, message: error.message, hint: 'Nothing was changed.' });
      }),
    checkbox:
      isAccepted === undefined ? null : (
        <Checkbox checked={isAccepted} onChange={setAccepted}>
          Roll back anyway
        </Checkbox>
      ),
  };
}
