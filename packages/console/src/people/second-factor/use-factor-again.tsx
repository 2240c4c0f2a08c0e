import type { FactorChallengeView, FactorProof } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { AskFactor } from './ask-factor.js';

const challenge = () => call('account.factor.challenge', {});

/** `submit` tries a change. If that needs the second factor, show `prompt` instead of the form. */
export function useFactorAgain(change: (proof: FactorProof) => Promise<void>): {
  readonly submit: () => Promise<void>;
  readonly prompt: JSX.Element | undefined;
} {
  const [offered, setOffered] = useState<FactorChallengeView>();
  const submit = () =>
    change({}).catch(async (thrown: unknown) => {
      if (ApiError.from(thrown).reason !== 'second-factor-needed-again') throw thrown;
      setOffered(await challenge());
    });
  const prompt = offered && (
    <>
      <p>Confirm this change with your current second factor.</p>
      <AskFactor
        offered={offered}
        challenge={challenge}
        prove={change}
        onCancel={() => setOffered(undefined)}
      />
    </>
  );
  return { submit, prompt };
}
