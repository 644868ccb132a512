import { createHash } from 'node:crypto';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../../../node-core/shared/bounded-read.js';
import { parseHexId } from '../../../../../node-core/shared/hex-id.js';
import { makeDirectory } from '../../../../../node-core/shared/make-directory.js';
import { stateDirectory } from '../../../../base/files/state-directory.js';
import { userHome } from '../../../../base/files/user-home.js';
import { writeFileAtomically } from '../../../../base/files/write-atomically.js';
import { hexId } from '../../../../base/text/quantities.js';
import type { StoreContents, UploadedBackup } from '../../../evidence/backups/stores.js';

export type StoreChoice = 'on' | 'off';

export interface SavedSnapshot {
  readonly path: string;
  /** The file's modification time when it was saved. */
  readonly savedAtMs: number;
  /** The file's size and last bytes. Versions up to 0.4.0 have not stored them. */
  readonly ending?: string;
}

/** Versions up to 0.4.0 write and read only the newest snapshot. */
type StoredSnapshots = SavedSnapshot & { readonly earlier?: readonly SavedSnapshot[] };

const hash = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

/**
 * Keeps in the user's state directory whether S3 stores may be checked, the last result for each store, and the last
 * backups that this user has saved. The files hold no secrets.
 */
export class StoreMemory {
  readonly #directory: string;

  constructor(environment: Readonly<Record<string, string | undefined>>) {
    this.#directory = join(stateDirectory(environment, userHome()), 'stores');
  }

  /** Undefined until the user has chosen. */
  async readChoice(): Promise<StoreChoice | undefined> {
    const text = (await this.#read('check')).trim();
    return text === 'on' || text === 'off' ? text : undefined;
  }

  /** @throws the errors of the file system */
  saveChoice(choice: StoreChoice): Promise<void> {
    return this.#write('check', `${choice}\n`);
  }

  readContents(name: string): Promise<StoreContents | undefined> {
    return this.#readJson(nameResult(name));
  }

  /** @throws the errors of the file system */
  saveContents(name: string, contents: StoreContents): Promise<void> {
    return this.#writeJson(nameResult(name), contents);
  }

  /** Returns the last backup that this user has saved of a cluster to any store. */
  readOwnUpload(clusterId: bigint): Promise<UploadedBackup | undefined> {
    return this.#readJson(nameUpload(clusterId));
  }

  /** @throws the errors of the file system */
  saveOwnUpload(clusterId: bigint, { path, savedAtMs }: UploadedBackup): Promise<void> {
    return this.#writeJson(nameUpload(clusterId), { path, savedAtMs });
  }

  /** Returns the last files that this user has saved of a cluster, newest first. */
  async readOwnSnapshots(clusterId: bigint): Promise<readonly SavedSnapshot[]> {
    const stored = await this.#readJson<StoredSnapshots>(nameSnapshots(clusterId));
    if (stored === undefined) {
      return [];
    }
    const { earlier = [], ...newest } = stored;
    return [newest, ...earlier];
  }

  /** @throws the errors of the file system */
  saveOwnSnapshots(
    clusterId: bigint,
    newest: SavedSnapshot,
    earlier: readonly SavedSnapshot[],
  ): Promise<void> {
    return this.#writeJson(nameSnapshots(clusterId), { ...newest, earlier } satisfies StoredSnapshots);
  }

  /** Lists the ids of the clusters that this user has saved files of. */
  async listSnapshotClusters(): Promise<readonly bigint[]> {
    const names = await readdir(this.#directory).catch(() => []);
    return names.flatMap((name) => {
      const clusterId = parseHexId(name.split('.')[0]);
      return clusterId !== undefined && name === nameSnapshots(clusterId) ? [clusterId] : [];
    });
  }

  /** Returns a time that changes whenever any process remembers something. Undefined if none has. */
  async readChangeTime(): Promise<number | undefined> {
    return (await stat(this.#directory).catch(() => undefined))?.mtimeMs;
  }

  /** Undefined if there is none, or if the file was not written as it is: its second line is a checksum of the first. */
  async #readJson<T>(file: string): Promise<T | undefined> {
    const [json = '', checksum] = (await this.#read(file)).split('\n');
    return checksum === hash(json) ? JSON.parse(json) : undefined;
  }

  #writeJson(file: string, value: object): Promise<void> {
    const json = JSON.stringify(value);
    return this.#write(file, `${json}\n${hash(json)}\n`);
  }

  #read(file: string): Promise<string> {
    return readBoundedFile(join(this.#directory, file), smallFileBytesMax).then(String, () => '');
  }

  async #write(file: string, text: string): Promise<void> {
    await makeDirectory(this.#directory);
    await writeFileAtomically(join(this.#directory, file), 'replace', (handle) => handle.writeFile(text));
  }
}

/** Raise the version in this name when the shape of `StoreContents` changes. */
const nameResult = (name: string): string => `${hash(name)}.v1`;
const nameUpload = (clusterId: bigint): string => `${hexId(clusterId)}.upload`;
const nameSnapshots = (clusterId: bigint): string => `${nameUpload(clusterId)}.file`;
