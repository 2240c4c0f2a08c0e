import t from 'tap';
import { followDjangoGuide } from './django-guide.js';

// Django by its guide: three releases under visitors, on three instances.

await followDjangoGuide(t, ['three instances']);
