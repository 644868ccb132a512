import type { KeyValue } from '../../../proto/generated/mvccpb.js';

/** The write-ahead log may know the revision of a creation, but not the version. kine counts no versions. */
export const isCreation = ({ version, createRevision, modRevision }: KeyValue): boolean =>
  version === 1 || (version === 0 && modRevision > 0 && createRevision === modRevision);
