// grpcurl and buf: `node scripts/programs/grpc-tools.mjs [--install | --find]`. Prints their paths as JSON, {"grpcurl", "buf"}.
import { printCondaPrograms } from './conda-program.mjs';

printCondaPrograms('grpc-tools', ['grpcurl=1.9.3', 'buf=1.66.0'], ['grpcurl', 'buf']);
