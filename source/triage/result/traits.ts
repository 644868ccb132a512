/** A rule declares the traits of its codes, and other code asks for a trait instead of listing codes. */

/** Root causes. A problem with the trait `about-X` explains the problems with the trait `follows-X`. */
const sources = [
  'clock',
  'certificate',
  // etcd runs on different data than the cluster had before.
  'other-data',
] as const;

/**
 * Root causes that rank above their consequences, whatever their links. A rule sets `follows-X` for these only if the
 * evidence of that finding shows the connection.
 */
const provenSources = [
  // A pod of the network add-on fails.
  'pod-network',
  // Writes of this host's member took longer than a request may take.
  'disk-stall',
  // This host no longer has the address of its member.
  'lost-address',
  // The path between this host and a peer is broken.
  'path',
] as const;

type Source = (typeof sources | typeof provenSources)[number];

export type Trait =
  | `${'about' | 'follows'}-${Source}`
  | `about-${'kubelet' | 'runtime' | 'manifest-copy' | 'shortage'}`
  /** The finding advises replacing a certificate because of its validity period. */
  | 'about-dates'
  | 'about-expiry'
  /** A handshake fails, which a wrong clock would also cause. */
  | 'about-tls'
  /** A new certificate or kubeconfig on this host may fix the problem. */
  | 'about-credentials'
  /** The API server knows the client, and forbids its request. */
  | 'about-authorization'
  /** Objects that should have been checked were not read. A brief check that skips them on purpose lacks this trait. */
  | 'about-unread-objects'
  /** The members that the finding names do not run, or may never have started. The quorum is not known to be lost. */
  | 'about-absent-member'
  /** Too few members run for a quorum. */
  | 'about-lost-quorum'
  /** systemd is going to end a member that serves. */
  | 'about-unit-limit'
  /** A program of the control plane has stopped its work. */
  | 'about-program'
  /** The problem is expected while an upgrade restarts the affected component, or a component that it depends on. */
  | 'follows-restart'
  /** The problem can occur when a new version of etcd rejects its configuration or its data. */
  | 'follows-new-version'
  /** Any measured cause of slowness explains it. */
  | 'follows-slowness'
  /** A shortage of memory or CPU time can cause this delay too. */
  | 'follows-shortage'
  /** Only a critical cause of slowness explains it. */
  | 'follows-stall'
  /** The response of a peer shows the cause, so longer timeouts would not change the finding. */
  | 'proven-by-answer'
  /** The finding says only that its link does not work, and names no cause. */
  | 'symptom'
  /** The finding is never listed as a consequence: no earlier link causes it, or it is a danger to the data. */
  | 'independent'
  /** The finding is based only on totals since the member's start, so the fault may be over. */
  | 'statistic'
  /** The program fails with an error that no expired certificate causes. */
  | 'blames-no-certificate'
  /** The problem is not just a slow start after a manifest has changed, so waiting does not help. */
  | 'outlasts-start'
  /** Its steps change this host's files, settings or network, so that a failing member may then start. */
  | 'may-let-start'
  /** Even as a warning, it makes the restart of a member risky. */
  | 'endangers-restart'
  /** Some requests fail, but no program stops. */
  | 'stops-no-program'
  /**
   * Triage does not search for a changed file as the cause, because no edit can cause the problem, a better remedy
   * exists, or the finding already names the change.
   */
  | 'blames-no-file';

interface WithTraits {
  readonly traits?: readonly Trait[] | undefined;
}

export const hasTrait = (finding: WithTraits | undefined, trait: Trait): boolean =>
  finding?.traits?.includes(trait) === true;

const isLinkedBy =
  (some: readonly Source[]) =>
  (cause: WithTraits, finding: WithTraits): boolean =>
    some.some((source) => hasTrait(cause, `about-${source}`) && hasTrait(finding, `follows-${source}`));

/** True if the first finding is about one of `sources`, and the second finding follows from it. */
export const isSourceOf = isLinkedBy(sources);
/** True if the first finding is about one of `provenSources`, and the second finding follows from it. */
export const isProvenCause = isLinkedBy(provenSources);
