import { runSeedsOfThread } from '../worker.js';
import { simulateServer } from './world.js';

runSeedsOfThread(simulateServer);
