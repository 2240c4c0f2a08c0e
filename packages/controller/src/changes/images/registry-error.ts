/**
 * Why a name couldn't be resolved. `silent`: the time ran out. `unavailable`: no usable answer for another reason.
 * `unusable`: the registry answered, but with something that can't run. `forbidden`: it isn't on the controller's list.
 */
export type RegistryFailure = 'silent' | 'unavailable' | 'missing' | 'refused' | 'unusable' | 'forbidden';

/** Its message is made of full sentences without secrets, and can follow the name of the image. */
export class RegistryError extends Error {
  readonly failure: RegistryFailure;

  constructor(failure: RegistryFailure, message: string) {
    super(message);
    this.failure = failure;
  }
}
