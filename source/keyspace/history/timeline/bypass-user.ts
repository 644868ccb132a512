/** Stores the name of a client that bypassed the API server in the KeyValue, so that copies keep it. */

import type { KeyValue } from '../../../../proto/generated/mvccpb.js';

export const bypassWords = '▲ bypassed the API server';

export const addBypassUser = (
  kv: KeyValue,
  bypassUser: string,
): KeyValue & { readonly bypassUser: string } => ({ ...kv, bypassUser });

export const findBypassUser = (kv: KeyValue): string | undefined =>
  'bypassUser' in kv && typeof kv.bypassUser === 'string' ? kv.bypassUser : undefined;
