import t from 'tap';
import { followDjangoGuide } from './django-guide.js';

// Django by its guide: three releases under visitors, on one instance.

await followDjangoGuide(t, ['one instance with surgePort', 'one instance']);
