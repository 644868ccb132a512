/**
 * glibc before 2.41 can lose the signal that wakes a thread of libuv's pool, if a busy machine preempts another thread at
 * the wrong moment (glibc bug 25847). A file request then waits until the next request, which may never come.
 */

import { access } from 'node:fs';

const wakeEveryMs = 5_000;

setInterval(access, wakeEveryMs, '/', () => undefined).unref();
