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
        if (isWayBackRefusal(ApiError.from(thrown))) setAccepted(false);
        throw thrown;
      }),
    checkbox:
      isAccepted === undefined ? null : (
        <Checkbox checked={isAccepted} onChange={setAccepted}>
          Roll back anyway
        </Checkbox>
      ),
  };
}
