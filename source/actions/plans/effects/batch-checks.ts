import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { findProbeKey } from '../../../etcd/client/probe-key.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { renderText } from '../../../messages/render.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { failedChecks, type PlanCheck } from '../plan.js';
import type { CheckPorts } from './derive-checks.js';
import type { KeysEffect } from './effect.js';
import { locateMemberDisks, type MemberDisks } from './member-disks.js';
import { checkRoom } from './room.js';
import { checkHistory } from './way-back.js';
import { addVolumes, noWrites, sumVolumes, type WriteVolume } from './write-volume.js';

/** A check has failed between two batches. */
export class CheckFailure extends ExpectedError {
  override readonly name = 'CheckFailure';
}

type Ports = CheckPorts & { readonly commandFlags: CommandFlags; pause(ms: number): Promise<void> };

/** A member's size includes a write only after its next commit. etcd commits ten times a second. */
const commitMs = 300;
/** Other clients and programs take space, too. */
const measureEveryMs = 250;
const statusTimeoutMs = 1_000;
/** A silent member is asked less often, because each request waits for its timeout. */
const silentPauseMs = 10_000;
/** Near a limit, a step waits for a measurement rather than stop on an estimate. */
const silentAttemptsMax = 10;

/** Repeats the checks of a step between its batches, with measured sizes in place of the plan's estimate. */
export class BatchChecks {
  readonly #effect: KeysEffect;
  readonly #ports: Ports;
  readonly #silentAtMs = new Map<string, number>();
  #evidence: ClusterEvidence;
  #measuredAtMs: number | 'never' = 'never';
  #written = noWrites;
  /** The batches that the measured sizes may lack. */
  #recent: { readonly atMs: number; readonly volume: WriteVolume }[] = [];
  #probeKey: Uint8Array | undefined;
  #disks: MemberDisks = new Map();
  #readDisks: (() => Promise<MemberDisks>) | undefined;

  /** @param evidence the probe right before the step */
  constructor(effect: KeysEffect, evidence: ClusterEvidence, ports: Ports) {
    this.#effect = effect;
    this.#evidence = evidence;
    this.#ports = ports;
  }

  /** @throws CheckFailure, EtcdError */
  async check(batch: WriteVolume): Promise<void> {
    const [failed] = [...(await this.#checkWayBack()), ...(await this.#checkRoom(batch))];
    if (failed !== undefined) {
      throw new CheckFailure(renderText(failed.text, this.#ports.commandFlags));
    }
    this.#written = addVolumes(this.#written, batch);
    this.#recent.push({ atMs: this.#ports.nowMs(), volume: batch });
  }

  async #checkWayBack(): Promise<readonly PlanCheck[]> {
    const { wayBack } = this.#effect;
    if (wayBack === 'none' || !wayBack.isOnlyCopy) {
      return [];
    }
    this.#probeKey ??= (await findProbeKey(this.#ports.client, undefined)).key;
    return checkHistory(this.#ports, wayBack.revision, this.#probeKey);
  }

  async #checkRoom(batch: WriteVolume): Promise<readonly PlanCheck[]> {
    if (this.#measuredAtMs === 'never' || this.#ports.nowMs() - this.#measuredAtMs >= measureEveryMs) {
      await this.#measure(commitMs);
    }
    if (this.#findShortage(this.#addRecent(batch), false).length === 0) {
      return [];
    }
    return this.#checkAfterCommit(batch, silentAttemptsMax);
  }

  async #checkAfterCommit(batch: WriteVolume, attempts: number): Promise<readonly PlanCheck[]> {
    await this.#ports.pause(commitMs);
    await this.#measure(0);
    const shortage = this.#findShortage(this.#addRecent(batch), true);
    // If no member has reported its size, the shortage is still only an estimate.
    const isEstimate = shortage.length > 0 && this.#areAllSilent();
    return isEstimate && attempts > 1 ? this.#checkAfterCommit(batch, attempts - 1) : shortage;
  }

  /** Estimates count twice. Near a limit, each batch is thus judged by a measurement of all earlier batches. */
  #addRecent(batch: WriteVolume): WriteVolume {
    const recent = sumVolumes(this.#recent.map(({ volume }) => volume));
    return sumVolumes([recent, recent, batch]);
  }

  #findShortage(next: WriteVolume, countsFreePages: boolean): readonly PlanCheck[] {
    const members = this.#evidence.members.map((member) =>
      countsFreePages ? member : replaceSizes(member, { dbSizeInUse: undefined }),
    );
    // A copy that follows its source writes more than it has planned.
    const sent = addVolumes(this.#written, next);
    const effect =
      sent.storedBytes > this.#effect.volume.storedBytes ? { ...this.#effect, volume: sent } : this.#effect;
    return failedChecks(checkRoom({ ...this.#evidence, members }, this.#disks, effect, next));
  }

  /** @param lagMs the sizes may lack the batches that have ended within this time */
  async #measure(lagMs: number): Promise<void> {
    const startMs = this.#ports.nowMs();
    this.#readDisks ??= await locateMemberDisks(this.#evidence, this.#ports);
    this.#disks = await this.#readDisks();
    const members = await Promise.all(this.#evidence.members.map((member) => this.#measureMember(member)));
    this.#evidence = { ...this.#evidence, members };
    // A slow commit also holds up the status, and the last sizes then lack the batches.
    if (!this.#areAllSilent()) {
      // The last batch may have taken long, and been applied only now.
      this.#recent = this.#recent.filter(
        (_, index, all) => (all[index + 1]?.atMs ?? startMs) > startMs - lagMs,
      );
    }
    this.#measuredAtMs = this.#ports.nowMs();
  }

  #areAllSilent(): boolean {
    return this.#silentAtMs.size >= this.#evidence.members.filter(({ status }) => status.known).length;
  }

  /** A member that does not respond keeps its last sizes. */
  async #measureMember(member: MemberEvidence): Promise<MemberEvidence> {
    const { endpoint, status } = member;
    const nowMs = this.#ports.nowMs();
    if (endpoint === undefined || !status.known) {
      return member;
    }
    const silentAtMs = this.#silentAtMs.get(endpoint);
    const wasSilentRecently = silentAtMs !== undefined && nowMs - silentAtMs < silentPauseMs;
    // A silent member is skipped only while another member reports a size.
    if (wasSilentRecently && !this.#areAllSilent()) {
      return member;
    }
    const read = await captureResult(
      this.#ports.client.maintenance.status({ endpoint, timeoutMs: statusTimeoutMs }),
    );
    if (!read.known) {
      this.#silentAtMs.set(endpoint, nowMs);
      return member;
    }
    this.#silentAtMs.delete(endpoint);
    return replaceSizes(member, {
      dbSize: read.value.dbSize,
      dbSizeInUse: read.value.dbSizeInUse || undefined,
    });
  }
}

const replaceSizes = (
  member: MemberEvidence,
  sizes: { readonly dbSize?: number; readonly dbSizeInUse: number | undefined },
): MemberEvidence =>
  member.status.known
    ? { ...member, status: { known: true, value: { ...member.status.value, ...sizes } } }
    : member;
