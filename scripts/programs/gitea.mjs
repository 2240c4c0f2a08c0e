// Gitea: `node scripts/programs/gitea.mjs [--install | --find]`. Prints its path as JSON, {"gitea"}.
import { printCondaPrograms } from './conda-program.mjs';

printCondaPrograms('gitea', ['gitea=1.25.5'], ['gitea']);
