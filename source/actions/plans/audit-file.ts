import { open } from 'node:fs/promises';
import { hostname, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { errorMessage } from '../../../node-core/ports/error-message.js';
import { makeDirectory } from '../../../node-core/ports/make-directory.js';
import { stateDirectory } from '../../base/files/state-directory.js';
import { type Actor, AuditError, type AuditLog } from './audit.js';

/** The file operations that the audit log needs. */
export interface AuditFiles {
  makeDirectory(path: string): Promise<void>;
  /** Appends the text to the file and makes it durable. A new file is readable by its owner only. */
  appendDurably(path: string, text: string): Promise<void>;
}

export const machineFiles: AuditFiles = {
  makeDirectory: async (path) => {
    await makeDirectory(path);
  },
  appendDurably: async (path, text) => {
    const file = await open(path, 'a', 0o600);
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
export async function readAuditLog(path: string): Promise<string> {
  try {
    const file = await open(path, 'r');
    try {
      const { size } = await file.stat();
      const start = Math.max(0, size - readBytesMax);
      const { bytesRead, buffer } = await file.read(Buffer.alloc(size - start), 0, size - start, start);
      return buffer.toString('utf8', 0, bytesRead);
    } finally {
      await file.close();
    }
  } catch {
    return '';
  }
}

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
