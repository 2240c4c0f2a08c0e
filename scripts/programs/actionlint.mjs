// actionlint, which checks GitHub workflows, and ShellCheck for their scripts:
// `node scripts/programs/actionlint.mjs [--install | --find]`. Prints their paths as JSON, {"actionlint", "shellcheck"}.
import { printCondaPrograms } from './conda-program.mjs';

printCondaPrograms('actionlint', ['actionlint=1.7.12', 'shellcheck=0.11'], ['actionlint', 'shellcheck']);
