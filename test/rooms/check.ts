// A part of `npm run build`: fails if an import goes up, or closes a new circle.
import { houses } from './rooms.js';
import { readSources, violations } from './violations.js';

for (const house of houses) {
  for (const violation of violations(house, readSources(house))) {
    console.error(`${house.folder}: ${violation}. See test/rooms/rooms.ts.`);
    process.exitCode = 1;
  }
}
