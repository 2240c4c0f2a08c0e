import t from 'tap';
import { storeContract } from './contract.test.support.js';
import { MemoryStore } from './memory-store.js';

storeContract(t, 'memory', async () => new MemoryStore());
