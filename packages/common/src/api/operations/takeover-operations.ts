import type { ControllersView, ControllerView } from '../views/controller-view.js';
import type { NoInput } from './inputs.js';

/** Which controller manages the cluster. */
export interface TakeoverOperations {
  'controller.get': { input: NoInput; output: ControllerView };
  'controller.list': { input: NoInput; output: ControllersView };
  /** The handover begins after the answer. `controller.get` shows when it is complete. */
  'controller.step-down': {
    input: {
      /** Default: the next running controller. */
      readonly to?: string;
    };
    output: { readonly from: string; readonly to: string };
  };
  /** Nodes connect in the seconds after the answer. Can be repeated safely. */
  'controller.take-over': { input: NoInput; output: ControllerView };
}
