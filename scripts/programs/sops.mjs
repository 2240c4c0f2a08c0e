// SOPS: `node scripts/programs/sops.mjs [--install | --find]`. Prints its path as JSON, {"sops"}.
import { printCondaPrograms } from './conda-program.mjs';

printCondaPrograms('sops', ['go-sops=3.13.1'], ['sops']);
