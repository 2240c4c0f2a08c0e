import t from 'tap';
import { followDjangoGuide } from './django-guide.js';

await followDjangoGuide(t, ['three instances']);
