import type { ByteString } from '../../base/bytes/byte-string.js';
import type { EtcdscopeCommand } from '../../messages/typed-command.js';
import type { UndoProof } from './undo-proof.js';

interface Selection {
  readonly kind: 'key' | 'prefix' | 'range';
  readonly from: ByteString;
  readonly to: ByteString;
}

/** The operands of `undo`, for a caller that plans the undo itself. `revision` is the revision of the plan. */
export type UndoableChange = {
  readonly revision: number;
  /** Both are set once the plan has run. */
  readonly proof?: UndoProof;
  readonly command?: EtcdscopeCommand;
} & (
  | { readonly change: 'put'; readonly key: ByteString }
  | {
      readonly change: 'delete';
      readonly selection: Selection | { readonly kind: 'marked'; readonly parts: readonly Selection[] };
    }
  | { readonly change: 'copy' | 'move'; readonly source: Selection; readonly target: ByteString }
  | { readonly change: 'import'; readonly path: string }
);
