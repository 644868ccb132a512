/** etcd's `wal.SegmentSizeBytes`: 64 MB, not MiB. It allocates each segment whole, and exits when it cannot. */
export const walSegmentBytes = 64_000_000;
