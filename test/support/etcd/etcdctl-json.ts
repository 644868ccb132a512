/** Parses the output of `etcdctl -w json`. Numbers that are too long for a double become text. */
export function parseEtcdctl(text: string): unknown {
  return JSON.parse(text.replace(/(?<=[:[,]\s*)\d{16,}(?=\s*[,}\]])/gu, '"$&"'));
}
