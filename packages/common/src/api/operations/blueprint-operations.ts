import type { Base64 } from '../../base/numbers.js';
import type {
  AddedBlueprint,
  BlueprintDetail,
  BlueprintList,
  BlueprintView,
} from '../views/blueprint-views.js';
import type { Name, NoInput } from './inputs.js';

/** @maxLength 600000 */
type FileText = string;

/** Blueprints. */
export interface BlueprintOperations {
  'blueprint.list': { input: NoInput; output: BlueprintList };
  'blueprint.get': {
    input: {
      /** `name` for the newest version, or `name@version`. */
      name: Name;
    };
    output: BlueprintDetail;
  };
  /**
   * Needs either `archive` or `files`. Fails with `already_exists` if the version exists with other content.
   * An operator's token can add the names in its `blueprints`.
   */
  'blueprint.add': {
    input: {
      /**
       * A .tar.gz with blueprint.yaml and templates/, in base64.
       * @maxLength 1400000
       * @pattern ^[A-Za-z0-9+/]*={0,2}$
       */
      archive?: Base64;
      /** The text of each file, by path: `blueprint.yaml`, `templates/NAME`. @maxProperties 500 */
      files?: Readonly<Record<string, FileText>>;
      /** Name of the folder or archive, for error messages. @maxLength 500 @default blueprint */
      file?: string;
    };
    output: AddedBlueprint;
  };
  /** Fails with `failed_precondition` if the newest revision uses the blueprint. */
  'blueprint.remove': {
    input: {
      /** `name@version` */
      name: Name;
    };
    output: BlueprintView;
  };
}
