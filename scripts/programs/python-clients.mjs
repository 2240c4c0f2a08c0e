// Generators of Python clients for gRPC and OpenAPI: `node scripts/programs/python-clients.mjs [--install | --find]`.
// Prints the paths as JSON, {"python", "openapi-python-client"}.
import { printPythonPrograms } from './python-program.mjs';

printPythonPrograms('python-clients', 'test/interop/python-clients/requirements.txt', [
  'python',
  'openapi-python-client',
]);
