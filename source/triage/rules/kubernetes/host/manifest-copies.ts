import { basename } from 'node:path';
import { safeText } from '../../../../base/text/safe-text.js';
import { type HostCommand, hostCommand } from '../../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../../evidence/cluster/evidence.js';
import { findRestartCost } from '../../../evidence/cluster/restart-cost.js';
import type { IgnoredManifest, StaticPodEvidence } from '../../../evidence/kubernetes/evidence.js';
import { hasUsualName } from '../../../evidence/kubernetes/host/manifest-files.js';
import { formatNames, thisHost } from '../../../evidence/kubernetes/names.js';
import type { Severity } from '../../../result/severity.js';
import { buildStep, joinAdvice } from '../../advice.js';
import type { Verdict } from '../../rule.js';
import { moveCopyAside } from '../../steps/manifest-copy.js';

/** With these flags an API server can be ready, and still read or write the wrong data. */
const storageFlag =
  /^(?:encryption-provider-config|etcd-(?:servers|servers-overrides|prefix|cafile|certfile|keyfile))$/u;

/** Reports several manifests of one pod. `severity` is the severity of a fault that stops the program. */
export function judgeCopies(
  pod: StaticPodEvidence,
  severity: Severity,
  etcd: ClusterEvidence | undefined,
): Verdict<'manifest-duplicate' | 'manifest-shadowed'> | undefined {
  const { program, path, ignored = [] } = pod;
  const usual = ignored.find((each) => hasUsualName(each.path, program));
  const other = usual ?? ignored[0];
  if (other === undefined) {
    return undefined;
  }
  const paths = [...ignored.map((each) => each.path), path];
  const [running, hidden] = [path, other.path].map((each) => safeText(basename(each)));
  const worst = other.flags.some((flag) => storageFlag.test(flag)) ? 'critical' : severity;
  const cost = program === 'etcd' && etcd !== undefined ? findRestartCost(etcd) : undefined;
  return {
    code: hasUsualName(path, program) ? 'manifest-duplicate' : 'manifest-shadowed',
    // Only a copy that runs in place of a different manifest can be the cause of an outage.
    severity: hasUsualName(path, program) || other.isEqual ? 'warning' : worst,
    subject: thisHost,
    title: hasUsualName(path, program)
      ? `${hidden} is a second manifest of ${program}`
      : `the kubelet runs ${running} in place of ${hidden}`,
    why: 'the kubelet reads every file whose name does not begin with a dot, and runs the last valid manifest of each pod. Edits and upgrades of the other files have no lasting effect',
    evidence: [`${formatNames(paths.map(safeText))} describe the same pod`, describeDifference(other)],
    ...joinAdvice(
      buildStep(
        `${other.problem === undefined ? 'make sure that' : 'correct'} ${usual === undefined ? 'the manifest that you keep' : hidden}${other.problem === undefined ? ' has the right content' : ''}`,
        ...(other.isEqual ? [] : [hostCommand('diff', other.path, path)]),
      ),
      buildStep(
        `move the ${paths.length > 2 ? 'other files' : 'other file'} out of the manifest directory`,
        ...listCopyMoves(pod),
      ),
    ),
    ...(cost?.kind === 'outage' && {
      next: `leave the files as they are for now, because moving one restarts etcd, and ${cost.reason}`,
      commands: [],
    }),
  };
}

/** The commands that leave only the manifest with the usual name. Empty if there is no such valid manifest. */
export function listCopyMoves({ program, path, ignored = [] }: StaticPodEvidence): readonly HostCommand[] {
  const valid = [...ignored.filter(({ problem }) => problem === undefined).map((each) => each.path), path];
  const copies = valid.filter((each) => !hasUsualName(each, program));
  return copies.length < valid.length ? copies.map(moveCopyAside) : [];
}

function describeDifference({ path, problem, flags, isEqual }: IgnoredManifest): string {
  if (problem !== undefined) {
    return `the kubelet rejects ${safeText(basename(path))}: ${safeText(problem)}`;
  }
  if (isEqual) {
    return 'they are currently identical';
  }
  const sorted = flags.toSorted((a, b) => Number(storageFlag.test(b)) - Number(storageFlag.test(a)));
  return flags.length === 0
    ? 'they differ'
    : `they differ in ${formatNames(sorted.map((flag) => `--${flag}`))}`;
}
