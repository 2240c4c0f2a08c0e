import t from 'tap';
import { followDjangoGuide } from './django-guide.js';

await followDjangoGuide(t, ['one instance with surgePort', 'one instance']);
