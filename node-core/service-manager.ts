import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Logger } from './server/logger.js';
import { errorMessage } from './shared/error-message.js';

const run = promisify(execFile);
const boundMs = 5_000;

/**
 * Notifies systemd about a service of `Type=notify`. Its socket takes datagrams, which Node cannot send, so
 * the program `systemd-notify` sends them; it exists wherever systemd does. If the service does not run as
 * root, the unit needs `NotifyAccess=all`, because a child of its main process sends the message.
 */
export interface ServiceManager {
  ready(): Promise<void>;
  stopping(): Promise<void>;
}

/** @param environment contains `NOTIFY_SOCKET` when systemd waits for notifications */
export function serviceManager(
  environment: Readonly<Record<string, string | undefined>>,
  logger: Logger,
): ServiceManager {
  const socket = environment['NOTIFY_SOCKET'];
  if (socket === undefined || socket === '') {
    return { ready: async () => undefined, stopping: async () => undefined };
  }
  const notifySystemd = async (state: string) => {
    try {
      const env = { PATH: environment['PATH'] ?? '/usr/bin:/bin', NOTIFY_SOCKET: socket };
      await run('systemd-notify', [`--pid=${process.pid}`, state], { env, timeout: boundMs });
    } catch (error) {
      logger(
        'warn',
        'cannot notify systemd: check that systemd-notify is installed, and that the unit has NotifyAccess=all',
        {
          state,
          error: errorMessage(error).split('\n')[0] ?? '',
        },
      );
    }
  };
  return { ready: () => notifySystemd('READY=1'), stopping: () => notifySystemd('STOPPING=1') };
}
