import { createSocket, type RemoteInfo } from 'node:dgram';
import { once } from 'node:events';

/** The records of a DNS server. */
export interface DnsRecords {
  /** Targets of SRV records, as `host:port`. */
  readonly srv: Readonly<Record<string, readonly string[]>>;
  /** IPv4 addresses of hosts. */
  readonly hosts: Readonly<Record<string, string>>;
}

export interface DnsServer {
  /** `127.0.0.1:PORT` */
  readonly address: string;
  stop(): void;
}

const types = { a: 1, srv: 33 } as const;
const noSuchName = 3;

/** Starts a DNS server on loopback. It knows these records, and no other names. */
export async function startDnsServer(records: DnsRecords): Promise<DnsServer> {
  const socket = createSocket('udp4');
  socket.on('message', (query: Buffer, { address, port }: RemoteInfo) => {
    socket.send(answer(query, records), port, address);
  });
  socket.bind(0, '127.0.0.1');
  await once(socket, 'listening');
  return { address: `127.0.0.1:${socket.address().port}`, stop: () => socket.close() };
}

function answer(query: Buffer, { srv, hosts }: DnsRecords): Buffer {
  const { name, end } = readName(query, 12);
  const type = query.readUInt16BE(end);
  const host = hosts[name];
  const known = host !== undefined || srv[name] !== undefined;
  const data: Buffer[] = [];
  if (type === types.srv) {
    data.push(...(srv[name] ?? []).map(encodeTarget));
  } else if (type === types.a && host !== undefined) {
    data.push(Buffer.from(host.split('.').map(Number)));
  }
  const header = Buffer.alloc(12);
  query.copy(header, 0, 0, 2);
  header.writeUInt16BE(0x8180 | (known ? 0 : noSuchName), 2);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(data.length, 6);
  return Buffer.concat([
    header,
    query.subarray(12, end + 4),
    ...data.map((bytes) => encodeRecord(type, bytes)),
  ]);
}

function readName(query: Buffer, start: number): { name: string; end: number } {
  const labels: string[] = [];
  let position = start;
  for (let length = query[position] ?? 0; length > 0; length = query[position] ?? 0) {
    labels.push(query.toString('latin1', position + 1, position + 1 + length));
    position += 1 + length;
  }
  return { name: labels.join('.'), end: position + 1 };
}

/** The name is that of the question, at offset 12. */
function encodeRecord(type: number, data: Buffer): Buffer {
  const head = Buffer.alloc(12);
  head.writeUInt16BE(0xc00c, 0);
  head.writeUInt16BE(type, 2);
  head.writeUInt16BE(1, 4);
  head.writeUInt32BE(60, 6);
  head.writeUInt16BE(data.length, 10);
  return Buffer.concat([head, data]);
}

function encodeTarget(target: string): Buffer {
  const [host = '', port] = target.split(':');
  const head = Buffer.alloc(6);
  head.writeUInt16BE(Number(port), 4);
  const labels = host
    .split('.')
    .map((label) => Buffer.from(`${String.fromCharCode(label.length)}${label}`, 'latin1'));
  return Buffer.concat([head, ...labels, Buffer.of(0)]);
}
