// conda-forge's oauth2-proxy: `node scripts/programs/oauth2-proxy.mjs [--install | --find]`. Prints its
// path as JSON, {"oauth2-proxy"}. The lab serves the package to its hosts, so that stays in out/ too.
import { join } from 'node:path';
import { printCondaPrograms } from './conda-program.mjs';

process.env.CONDA_PKGS_DIRS = join(import.meta.dirname, '../../out/oauth2-proxy-packages');
printCondaPrograms('oauth2-proxy', ['oauth2-proxy=7.15.1=ha8f183a_0'], ['oauth2-proxy']);
