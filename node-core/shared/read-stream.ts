/** Reads a stream into memory. Beyond `bytesMax` it destroys the stream, and throws the result of `createError`. */
export async function readStream(
  stream: AsyncIterable<Uint8Array | string>,
  bytesMax: number,
  createError: () => Error,
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stream) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    length += bytes.length;
    if (length > bytesMax) {
      throw createError();
    }
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}
