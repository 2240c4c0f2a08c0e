// Traefik: `node scripts/programs/traefik.mjs [--install | --find]`. Prints its path as JSON, {"traefik"}.
import { printCondaPrograms } from './conda-program.mjs';

printCondaPrograms('traefik', ['traefik=3.7.1'], ['traefik']);
