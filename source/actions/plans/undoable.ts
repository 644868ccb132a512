import type { ByteString } from '../../base/bytes/byte-string.js';
import type { EtcdscopeCommand } from '../../messages/typed-command.js';
import type { UndoProof } from './undo-proof.js';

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
      readonly selection: KeySelection | { readonly kind: 'marked'; readonly parts: readonly KeySelection[] };
    }
  | { readonly change: 'copy' | 'move'; readonly source: KeySelection; readonly target: ByteString }
  | { readonly change: 'import'; readonly path: string }
);

/** The keys in [from, to), and how the operator has named them. */
export interface KeySelection {
  readonly kind: 'key' | 'prefix' | 'range';
  readonly from: ByteString;
  readonly to: ByteString;
}
