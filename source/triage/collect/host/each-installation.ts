import type { ClusterEvidence, LocalInstallation } from '../../evidence/cluster/evidence.js';
import { findLocal, listLocalViews } from '../../evidence/host/own-member.js';

/** The fields that a probe adds to the evidence. Each entry of `local` goes to the installation with its key. */
export type ProbeFields = Partial<ClusterEvidence> & {
  readonly local?: readonly Partial<LocalInstallation>[];
};

/**
 * Runs a probe for all installations in parallel.
 * @param probe gets the evidence and the previous evidence, both with the focus on the same installation
 */
export async function probeEachInstallation(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  probe: (
    view: ClusterEvidence,
    previous: ClusterEvidence | undefined,
  ) => Promise<Partial<LocalInstallation>>,
): Promise<ProbeFields> {
  const earlier = previous === undefined ? [] : listLocalViews(previous);
  const probing = listLocalViews(evidence).map(async (view) => {
    const key = findLocal(view)?.key;
    const before = earlier.find((each) => findLocal(each)?.key === key);
    return { key, ...(await probe(view, before)) };
  });
  return { local: await Promise.all(probing) };
}

export function addResults(evidence: ClusterEvidence, results: readonly ProbeFields[]): ClusterEvidence {
  const all: ClusterEvidence = Object.assign({ ...evidence }, ...results.map(({ local, ...rest }) => rest));
  const ofLocal = results.flatMap(({ local = [] }) => local);
  const installations = all.installations?.map(
    (local): LocalInstallation =>
      Object.assign({ ...local }, ...ofLocal.filter(({ key }) => key === local.key)),
  );
  return installations === undefined ? all : { ...all, installations };
}
