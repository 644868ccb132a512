import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { RecordEncoder } from '../../../node-core/formats/wal/record-encoder.js';
import { segmentName } from '../../../node-core/formats/wal/segment-name.js';
import type { MemberIdentity } from '../../../node-core/server/member.js';
import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import type { HardState } from '../../../proto/generated/raftpb.js';

/** Writes the files of a log as etcd does, without syncs. The caller decides when a file ends. */
export class LogWriter {
  /** Takes the records of the next `flush`. */
  readonly records = new RecordEncoder();
  /** Oldest first. */
  readonly paths: string[] = [];
  offset = 0;
  readonly #directory: string;
  readonly #metadata: Uint8Array;
  readonly #reservedBytes: number;
  #descriptor = -1;

  constructor(directory: string, { memberId, clusterId }: MemberIdentity, reservedBytes: number) {
    mkdirSync(directory, { recursive: true });
    this.#directory = directory;
    this.#metadata = Metadata.encode({ nodeID: memberId, clusterID: clusterId });
    this.#reservedBytes = reservedBytes;
    this.#begin(0, undefined);
  }

  /** @param between is called when only the first `partBytes` are in the file */
  flush(partBytes = 0, between?: () => void): void {
    const { bytes, crc } = this.records;
    if (between !== undefined) {
      writeSync(this.#descriptor, bytes, 0, partBytes, this.offset);
      between();
    }
    this.offset += writeSync(this.#descriptor, bytes, 0, bytes.length, this.offset);
    this.records.start(crc);
  }

  cut(nextIndex: number, hardState: HardState): void {
    this.flush();
    ftruncateSync(this.#descriptor, this.offset);
    this.close();
    this.#begin(nextIndex, hardState);
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #begin(nextIndex: number, hardState: HardState | undefined): void {
    const path = join(this.#directory, segmentName(this.paths.length, nextIndex).file);
    this.paths.push(path);
    this.#descriptor = openSync(path, 'wx');
    ftruncateSync(this.#descriptor, this.#reservedBytes);
    this.offset = 0;
    this.records.segmentHead(this.#metadata, hardState);
    this.flush();
  }
}
