import t from 'tap';
import { testShopOutage } from './outage-shop.js';

await testShopOutage(t, 10);
