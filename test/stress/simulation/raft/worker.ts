import { runSeedsOfThread } from '../worker.js';
import { simulate } from './world.js';

runSeedsOfThread(simulate);
