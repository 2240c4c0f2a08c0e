import t from 'tap';
import { testPages } from '../manual/test-pages.js';

testPages(t, /^[l-q]/);
