/** The words with which advice asks for a change of the spec. */
export interface SpecWords {
  readonly apply: string;
  /** At the start of a sentence. */
  readonly Apply: string;
  readonly command: string;
  /** Ends a command that prints a spec. */
  readonly pipe: string;
}

/** A spec that is applied by hand pauses following Git, so such a cluster needs other advice. */
export const specWords: Readonly<Record<'apply' | 'git', SpecWords>> = {
  apply: { apply: 'apply', Apply: 'Apply', command: 'shoal apply cluster.yaml', pipe: ' | shoal apply -' },
  git: { apply: 'push', Apply: 'Push', command: 'git push', pipe: '' },
};
