/** The bytes of all current keys and values. */
export type CurrentKeys =
  | { readonly kind: 'measuring' }
  | { readonly kind: 'measured'; readonly bytes: number }
  | { readonly kind: 'unknown'; readonly reason: string };
