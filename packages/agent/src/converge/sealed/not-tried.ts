/** A sealed copy can't show anything here. That is neither good nor bad, and its message says why. */
export class NotTried extends Error {
  override readonly name = 'NotTried';
}
