/** The file that the kubelet runs afterwards must be the manifest that ran last. */

import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { formatList } from '../../../../base/text/format-list.js';
import { formatAge, minuteMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { controlPlane } from '../../../../etcd/distributions/steps/pods.js';
import { type ManifestProof, proveLastWorking, readLastStart } from '../../../../host/last-run/last-run.js';
import { parking, readManifests } from '../../../../host/manifests/directory.js';
import { isValid, readManifest, selectRunning } from '../../../../host/manifests/manifest.js';
import { searchMovedManifests } from '../../../../host/manifests/moved-copies.js';
import { findProgram } from '../../../../host/manifests/pod.js';
import { describeGaps } from '../../../../host/probe-budget.js';
import { findRestartCost } from '../../../../triage/evidence/cluster/restart-cost.js';
import { describeManifestDoubt } from '../../../../triage/evidence/start/start-doubt.js';
import { type ProofTask, proveManifest } from '../../../../triage/probe-host.js';
import type { PlanCheck } from '../../plan.js';
import { cautionCheck, doubtCheck, failCheck, passCheck, unreadCheck } from '../../plan-checks.js';
import type { HostContext, HostEffectOf } from './context.js';

/** A restore or an upgrade by hand takes about this long. */
const recentMs = 60 * minuteMs;

const toTask = ({ files, etcd, signal }: HostContext): ProofTask => ({ host: files, etcd, signal });

const doubtManifest = ({ kind }: Pick<ManifestProof, 'kind'>, text: string): PlanCheck =>
  (kind === 'unread' ? unreadCheck : doubtCheck)('unproven-manifest', text);

export async function checkInstalled(
  { program, file }: HostEffectOf<'installs-manifest'>,
  context: HostContext,
): Promise<readonly PlanCheck[]> {
  const { copies, unread } = await searchMovedManifests(context.files, program);
  const moved = copies.find(({ path }) => path === file);
  const manifest = moved ?? (await readManifest(context.files, file));
  const proof = await proveManifest(toTask(context), { program, manifest });
  const ageMs = moved && context.nowMs - moved.movedAtMs;
  const when = ageMs === undefined ? '' : `moved ${formatAge(ageMs)} ago`;
  const doubt = describeManifestDoubt(file, program, proof);
  if (doubt === undefined) {
    const text = `${safeText(file)}${when && `, ${when},`} equals the last run of ${program}`;
    // One line for all manifests, because checks with the same text are joined.
    const hint = cautionCheck(
      'manifests were moved within the last hour: if somebody has stopped the control plane on purpose, ask first',
    );
    return [passCheck(text), ...(ageMs !== undefined && ageMs < recentMs ? [hint] : [])];
  }
  const others = copies
    .filter(({ text, isOutdated }) => text !== manifest.text && !isOutdated)
    .map(({ path }) => safeText(path));
  // The manual says to park a manifest there, so that file does not depend on the search of other places.
  const mayHaveOthers = unread.length > 0 && dirname(file) !== parking.directory;
  const text = [
    doubt,
    when && `It was ${when}`,
    others.length > 0 && `Other copies differ from it: ${formatList(others)}`,
    mayHaveOthers && `The search for other copies ${describeGaps(unread)}`,
  ]
    .filter(Boolean)
    .join('. ');
  // The record of the last run contradicts the file or was not read, or another copy may be the right manifest.
  if (proof.kind !== 'unknown' || others.length > 0 || mayHaveOthers) {
    return [doubtManifest(proof, text)];
  }
  // No record exists, and this is the only copy. A controller's manifest cannot lead to wrong data. If the operator has
  // chosen other data, the record was lost with the old data.
  const namesData = program === 'etcd' || program === 'kube-apiserver';
  return [!namesData || context.hasChoice === true ? cautionCheck(text) : doubtManifest(proof, text)];
}

/** @param effect names the file that stays when its copies leave the kubelet's directory */
export async function checkRemaining(
  { program, file }: HostEffectOf<'removes-manifest'>,
  context: HostContext,
): Promise<readonly PlanCheck[]> {
  const manifest = await readManifest(context.files, file);
  const running = selectRunning((await readManifests(context.files)).filter(({ id }) => id === manifest.id));
  if (running?.text === manifest.text) {
    return [passCheck(`${safeText(file)} stays, and equals the manifest that ${program} runs from now`)];
  }
  const proof = await proveManifest(toTask(context), { program, manifest }, proveLastWorking);
  const doubt = describeManifestDoubt(file, program, proof);
  return [
    doubt === undefined
      ? passCheck(`${safeText(file)} stays, and equals the last run of ${program} that worked`)
      : doubtManifest(proof, doubt),
  ];
}

/** A step stops etcd by moving its manifest away, and the kubelet would start it again from a copy. */
export async function checkStrayCopies({ files, etcd, effects }: HostContext): Promise<readonly PlanCheck[]> {
  const { manifest } = supervisorOf(etcd);
  if (manifest === undefined || effects.some(({ kind }) => kind === 'removes-manifest')) {
    return [];
  }
  const manifests = (await readManifests(files)).filter(isValid);
  const own = manifests.find(({ path }) => path === manifest);
  return manifests
    .filter((each) => each !== own && each.id === own?.id)
    .map(({ path }) =>
      failCheck(
        safeText(
          `etcd cannot be stopped, because the kubelet would start it again from ${path}: first move that file out of the directory`,
        ),
      ),
    );
}

/** A kubelet that starts applies every change that was made to its directory while it was stopped. */
export async function checkPendingManifests(context: HostContext): Promise<readonly PlanCheck[]> {
  const { files } = context;
  const checks = [...checkParkedEtcd(context)];
  const manifests = await readManifests(files);
  for (const program of ['etcd', ...controlPlane]) {
    const manifest = selectRunning(manifests.filter((each) => findProgram(each, program) !== undefined));
    if (manifest === undefined) {
      continue;
    }
    const startMs = (await readLastStart(files, { program, manifest }))?.sinceMs;
    const isEditedSinceStart =
      startMs !== undefined && (await stat(await files.actualPath(manifest.path))).ctimeMs > startMs;
    if (!isEditedSinceStart) {
      continue;
    }
    const proof = await proveManifest(toTask(context), { program, manifest });
    // Without a mirror pod, only a change of etcd's manifest is worth stopping for: it can name other data.
    if (proof.kind === 'differs' || (program === 'etcd' && proof.kind === 'superseded')) {
      const doubt = describeManifestDoubt(manifest.path, program, proof);
      checks.push(
        doubtCheck('unproven-manifest', `the kubelet will apply a manifest that was changed: ${doubt}`),
      );
    }
  }
  return checks;
}

/** etcd can outlive its manifest while the kubelet is stopped. The kubelet then ends it, unless the manifest returns. */
function checkParkedEtcd({ effects, etcd, cluster }: HostContext): readonly PlanCheck[] {
  const isInstalled = effects.some((each) => each.kind === 'installs-manifest' && each.program === 'etcd');
  if (etcd?.parkedManifest === undefined || isInstalled) {
    return [];
  }
  // The member is not known to run in a working cluster, so its end costs nothing.
  if (cluster === undefined || findRestartCost(cluster).kind === 'none') {
    return [];
  }
  const text = `the kubelet will stop etcd, because its manifest was moved to ${etcd.parkedManifest}`;
  return [doubtCheck('unproven-manifest', safeText(text))];
}
