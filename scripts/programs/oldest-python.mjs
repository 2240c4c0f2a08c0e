// The oldest Python that blueprints support, Ubuntu 22.04's, with the libraries that their tests use:
// `node scripts/programs/oldest-python.mjs [--install | --find]`. Prints its path as JSON, {"python3"}. It needs micromamba.
import { printCondaPrograms } from './conda-program.mjs';

printCondaPrograms('oldest-python', ['python=3.10', 'python-ldap', 'dnspython'], ['python3']);
