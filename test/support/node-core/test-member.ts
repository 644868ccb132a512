import type { TestContext } from 'node:test';
import type { Clock } from '../../../node-core/ports/clock.js';
import type { Disk, DiskFile } from '../../../node-core/ports/disk.js';
import { realClock } from '../../../node-core/ports/real-clock.js';
import { realDisk } from '../../../node-core/ports/real-disk.js';
import { realEntropy } from '../../../node-core/ports/real-entropy.js';
import { type StartedMember, startMember } from '../../../node-core/server/start-member.js';
import type { StartOptions } from '../../../node-core/server/start-options.js';
import { temporaryDirectory } from './temporary-backend.js';

/** A member in this process with its own directory, but without a port. */
export interface TestMember extends StartedMember {
  readonly directory: string;
}

export interface TestMemberOptions extends Partial<StartOptions> {
  readonly directory?: string;
  /** True when the member's disk will fail. Stopping may then fail, too. */
  readonly diskFails?: boolean;
}

export async function startTestMember(t: TestContext, options: TestMemberOptions = {}): Promise<TestMember> {
  const { directory = temporaryDirectory(t), diskFails = false, ...rest } = options;
  const started = await startMember({
    dataDirectory: directory,
    founder: { name: 'm1', peerUrls: ['http://localhost:2380'], clusterToken: 'etcd-cluster' },
    clientUrls: ['http://localhost:2379'],
    quotaBytes: 0,
    maxRequestBytes: 1_572_864,
    snapshotCount: 10_000,
    heartbeatMs: 100,
    electionMs: 1_000,
    watchProgressMs: 600_000,
    auth: { tokens: { kind: 'simple', ttlMs: 300_000 }, bcryptCost: 4, trustCommonName: false },
    clock: keepingAlive(realClock),
    entropy: realEntropy,
    disk: smallSegments(realDisk),
    nextTurn: setImmediate,
    logger: () => undefined,
    onFailure: () => undefined,
    ...rest,
  });
  let stopped: Promise<void> | undefined;
  const stop = () => {
    stopped ??= started.stop();
    return stopped;
  };
  t.after(() => (diskFails ? stop().catch(() => undefined) : stop()));
  return { member: started.member, stop, directory };
}

/** Wraps a clock so that its timers keep the test's process alive. */
export function keepingAlive(clock: Clock): Clock {
  return {
    ...clock,
    startTimer: (delayMs, action) => {
      const handle = setTimeout(action, delayMs);
      return { cancel: () => clearTimeout(handle) };
    },
  };
}

const reservedBytes = 1 << 20;

/**
 * Wraps a disk so that a log reserves one megabyte instead of 64: tests write little and start many members.
 */
export function smallSegments(disk: Disk): Disk {
  return { ...disk, open: async (path, mode) => reservingLess(await disk.open(path, mode)) };
}

export function reservingLess(file: DiskFile): DiskFile {
  const allocate = file.allocate.bind(file);
  file.allocate = (length) => allocate(Math.min(length, reservedBytes));
  return file;
}
