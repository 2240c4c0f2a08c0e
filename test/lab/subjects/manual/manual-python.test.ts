import { t } from 'tap';
import { testPagesOnHosts } from '../../../manual/test-pages.js';

testPagesOnHosts(t, 'python');
