// SeaweedFS, an S3 server for tests: `node scripts/programs/seaweedfs.mjs [--install | --find]`. Prints its path as JSON, {"weed"}.
import { printCondaPrograms } from './conda-program.mjs';

printCondaPrograms('seaweedfs', ['seaweedfs=4.18'], ['weed']);
