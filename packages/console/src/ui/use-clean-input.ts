import { useState } from 'preact/hooks';

/** Turns what was typed into the value, such as `cleanText` or `cleanHost`. */
export type Clean = (text: string) => string;

/** For text in which every character counts. */
export const verbatim: Clean = (text) => text;

interface CleanInput {
  readonly value: string;
  readonly onInput: (event: { currentTarget: { value: string } }) => void;
  readonly onBlur: () => void;
}

/** The attributes of a control that reports clean values. It shows the text as typed until it loses the focus. */
export function useCleanInput(value: string, onInput: (value: string) => void, clean: Clean): CleanInput {
  const [typed, setTyped] = useState<string>();
  return {
    value: typed !== undefined && clean(typed) === value ? typed : value,
    onInput: ({ currentTarget }) => {
      setTyped(currentTarget.value);
      onInput(clean(currentTarget.value));
    },
    onBlur: () => setTyped(undefined),
  };
}
