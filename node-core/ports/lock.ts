import { ExpectedError } from '../shared/expected-error.js';

/** A lock on a data directory. The kernel releases it when the process ends for any reason. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/** Makes sure that only one process uses a data directory. */
export interface DirectoryLocker {
  /**
   * @param directory must exist
   * @throws DirectoryLockedError if the directory is already locked, also by this process
   */
  acquire(directory: string): Promise<DirectoryLock>;
}

export class DirectoryLockedError extends ExpectedError {
  override readonly name = 'DirectoryLockedError';
  readonly directory: string;
  /** The holder's own view of its process id. In a container, the host sees another id. */
  readonly holderPid: number | undefined;

  constructor(directory: string, holderPid: number | undefined) {
    const holder = holderPid === undefined ? 'another process' : `process ${holderPid}`;
    super(`data directory ${directory} is in use by ${holder}: stop it first, or use another --data-dir`);
    this.directory = directory;
    this.holderPid = holderPid;
  }
}
