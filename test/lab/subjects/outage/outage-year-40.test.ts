import t from 'tap';
import { testShopOutage } from './outage-shop.js';

// An application with PostgreSQL and Redis after 40 days without the controller: lost primaries, reboots, a task, and
// its return.

await testShopOutage(t, 40);
