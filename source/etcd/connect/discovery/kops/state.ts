/** Decodes the file `state` on a volume of etcd-manager: the message `EtcdState` of its etcdapi.proto. */

import { decodeMessage, MalformedMessageError, skipUnknown } from '../../../../../proto/wire.js';

export interface ManagerNode {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

export interface ManagerState {
  /** The name of the member's directories in `data/` and `pki/`. */
  readonly token: string;
  readonly nodes: readonly ManagerNode[];
}

const fields = { cluster: 2, token: 5, nodes: 7, name: 1, peerUrls: 2, clientUrls: 3 };

/** Undefined if the bytes are damaged, or name no cluster. */
export function decodeManagerState(bytes: Uint8Array): ManagerState | undefined {
  try {
    const cluster = Buffer.concat(listValues(bytes, fields.cluster));
    const token = listTexts(cluster, fields.token).at(-1) ?? '';
    const nodes = listValues(cluster, fields.nodes).map((node) => ({
      name: listTexts(node, fields.name).at(-1) ?? '',
      peerUrls: listTexts(node, fields.peerUrls),
      clientUrls: listTexts(node, fields.clientUrls),
    }));
    return /^[\w-][\w.=-]*$/u.test(token) ? { token, nodes } : undefined;
  } catch (error) {
    if (error instanceof MalformedMessageError) {
      return undefined;
    }
    throw error;
  }
}

const listTexts = (message: Uint8Array, field: number): readonly string[] =>
  listValues(message, field).map((bytes) => Buffer.from(bytes).toString());

/** Lists the values of a length-delimited field. */
const listValues = (message: Uint8Array, field: number): readonly Uint8Array[] =>
  decodeMessage('etcd.EtcdState', message, (reader, end) => {
    const values: Uint8Array[] = [];
    while (reader.pos < end) {
      const tag = reader.uint32();
      if (tag === field * 8 + 2) {
        values.push(reader.bytes());
      } else {
        skipUnknown(reader, tag, [field]);
      }
    }
    return values;
  });
