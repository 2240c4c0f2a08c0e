// ruff and mypy: `node scripts/programs/python-tools.mjs [--install | --find]`. Prints their paths as JSON, {"ruff", "mypy"}.
import { printPythonPrograms } from './python-program.mjs';

printPythonPrograms('python-tools', 'scripts/lint/requirements.txt', ['ruff', 'mypy']);
