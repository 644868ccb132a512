/** The arguments that save a snapshot during a recovery, which must continue although no quorum confirms the data. */
export const listRecoverySave = (...file: readonly [] | readonly [string]): readonly string[] => [
  'snapshot',
  'save',
  ...file,
  '--consistency',
  's',
];
