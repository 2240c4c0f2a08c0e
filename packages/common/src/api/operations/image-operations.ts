import type { ImageView } from '../../artifacts/images/image-views.js';
import type { NoInput } from './inputs.js';

/** Archives of container images. No operation accepts them: root adds them on the controller's host. */
export interface ImageOperations {
  'image.list': {
    input: NoInput;
    /** Oldest first. The host name is that of the controller that leads. */
    output: { hostname: string; images: readonly ImageView[] };
  };
}
