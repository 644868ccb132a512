import { constants, open } from 'node:fs/promises';
import { hostname, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { readEnd } from '../../base/files/read-end.js';
import { stateDirectory } from '../../base/files/state-directory.js';
import { type Actor, AuditError, type AuditLog } from './audit.js';

/** The file operations that the audit log needs. */
export interface AuditFiles {
  makeDirectory(path: string): Promise<void>;
  /** Appends the text to the file and makes it durable. A new file is readable by its owner only. */
  appendDurably(path: string, text: string): Promise<void>;
}

/** Without `O_NONBLOCK` a named pipe would wait for a reader. */
const appendFlags = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK;

export const machineFiles: AuditFiles = {
  makeDirectory: async (path) => {
    await makeDirectory(path);
  },
  appendDurably: async (path, text) => {
    const file = await open(path, appendFlags, 0o600);
    try {
      await file.appendFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
  },
};

type Environment = Readonly<Record<string, string | undefined>>;

export const auditPath = (environment: Environment, home: string): string =>
  join(stateDirectory(environment, home), 'audit.log');

export function openAuditLog(path: string, files: AuditFiles): AuditLog {
  return {
    path,
    append: async (line) => {
      try {
        await files.makeDirectory(dirname(path));
        await files.appendDurably(path, `${line}\n`);
      } catch (error) {
        const reason = errorMessage(error);
        throw new AuditError(
          `the audit log ${path} cannot be written (${reason}): free some disk space, or set XDG_STATE_HOME to a writable directory`,
        );
      }
    },
  };
}

/** The part of the audit log that is read: some hundred lines. */
const readBytesMax = 256 * 1024;

/** Returns the end of the audit log. It is empty when there is none, or when it cannot be read. */
export const readAuditLog = (path: string): Promise<string> => readEnd(path, readBytesMax);

/** Returns the user's number when the machine has no name for it, as in some containers. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.()}`;
  }
}

export function machineActor(environment: Environment): Actor {
  return {
    user: userName(),
    sudoUser: environment['SUDO_USER'],
    host: hostname(),
    processId: process.pid,
  };
}
