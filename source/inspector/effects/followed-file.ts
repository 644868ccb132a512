import type { ShownFile } from '../state/session.js';

export type FileNews =
  /** `notes` are sentences about what was read, and `warning` one about damage. */
  | { readonly kind: 'changed'; readonly notes: readonly string[]; readonly warning?: string | undefined }
  /** The file cannot be shown. `reason` is a sentence. */
  | { readonly kind: 'failed'; readonly reason: string };

/** A file that the inspector shows already while it is read. Calls of its client wait until it is read. */
export interface FollowedFile {
  readonly current: ShownFile;
  /**
   * Reports each change of `current`. Notes and a failure that came before are reported at once.
   * @returns a function that stops this
   */
  follow(listener: (news: FileNews) => void): () => void;
}
