/** A data directory of etcd that this server must not use. */
export class ImportError extends Error {
  override readonly name = 'ImportError';
}
