import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { Client, credentials } from '@grpc/grpc-js';
import { frameMessage } from '../../node-core/api/rpc/transport/frame.js';
import {
  CompactionRequest,
  DeleteRangeRequest,
  DeleteRangeResponse,
  KVService,
  MaintenanceService,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RequestOp,
  TxnRequest,
  TxnResponse,
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
  WatchService,
} from '../../proto/generated/etcdserverpb.js';
import { Event_EventType } from '../../proto/generated/mvccpb.js';
import type { MethodDefinition } from '../../proto/wire.js';
import { eventually } from '../support/eventually.js';
import { GrpcClient } from '../support/node-core/grpc-client.js';
import { type NodeCoreProcess, startNodeCore } from '../support/wire/subjects.js';

const keyCount = 100_000;
const operationsMax = 10_000;
const grpcHeaderBytes = 5;
const everything = { key: Buffer.from('/many/'), rangeEnd: Buffer.from('/many0') };

const wholeRange = RequestOp.create({
  requestRange: RangeRequest.create({ ...everything, keysOnly: true, serializable: true }),
});

let member: NodeCoreProcess;

before(async () => {
  member = await startNodeCore(
    [
      `--max-txn-ops=${operationsMax}`,
      '--max-request-bytes=10000000',
      // A request times out after 5 s and two election timeouts. On a busy machine these take longer than 7 s.
      '--election-timeout=50000',
    ],
    ['--import', new URL('../support/node-core/turn-meter.mjs', import.meta.url).href],
  );
  const client = connect();
  for (let from = 0; from < keyCount; from += operationsMax) {
    const success = Array.from({ length: operationsMax }, (_, i) => putOperation(from + i));
    await client.call(KVService.txn, TxnRequest.create({ success }));
  }
  // Defragmenting writes everything to the disk before the test begins.
  await client.call(MaintenanceService.defragment, {});
  client.close();
});

after(() => member.stop());

function putOperation(i: number): RequestOp {
  const key = Buffer.from(`/many/${String(i).padStart(8, '0')}`);
  return RequestOp.create({ requestPut: PutRequest.create({ key, value: Buffer.from('value') }) });
}

interface Connection {
  call<Request>(
    method: Pick<MethodDefinition<Request, unknown>, 'path' | 'request'>,
    request: Partial<Request>,
  ): Promise<Buffer>;
  /**
   * Watches all keys.
   * @returns a function that waits for the next messages, until they have `events` events
   */
  watch(): Promise<(events: number) => Promise<WatchResponse[]>>;
  close(): void;
}

function connect(): Connection {
  const client = new Client(member.address, credentials.createInsecure(), {
    'grpc.use_local_subchannel_pool': 1,
  });
  return {
    call: (method, request) =>
      new Promise((resolve, reject) => {
        client.makeUnaryRequest(
          method.path,
          (bytes: Buffer) => bytes,
          (bytes: Buffer) => bytes,
          Buffer.from(method.request.encode(request)),
          (error, answer) => (answer === undefined ? reject(error) : resolve(answer)),
        );
      }),
    watch: () => watchEverything(client),
    close: () => client.close(),
  };
}

function watchEverything(client: Client): ReturnType<Connection['watch']> {
  const asBytes = (bytes: Buffer) => bytes;
  const stream = client.makeBidiStreamRequest(WatchService.watch.path, asBytes, asBytes);
  stream.write(Buffer.from(WatchRequest.encode({ createRequest: WatchCreateRequest.create(everything) })));
  return new Promise((created) => {
    stream.once('data', () => {
      created(
        (events) =>
          new Promise((resolve, reject) => {
            const messages: WatchResponse[] = [];
            stream.on('error', reject);
            stream.on('data', (bytes: Buffer) => {
              messages.push(WatchResponse.decode(bytes));
              if (messages.flatMap((message) => message.events).length >= events) {
                resolve(messages);
              }
            });
          }),
      );
    });
  });
}

/** Repeats a call until the work is done. @returns the responses received until then */
async function until<T>(work: Promise<unknown>, call: () => Promise<T>): Promise<T[]> {
  let done = false;
  const finish = () => {
    done = true;
  };
  work.then(finish, finish);
  const answers: T[] = [];
  for (let answer = await call(); !done; answer = await call()) {
    answers.push(answer);
  }
  return answers;
}

/** Returns the share of the server's CPU time since the last call that it has spent in its longest turn. */
async function measureLongestTurn(): Promise<number> {
  const listReports = () => [...member.log().matchAll(/^longest turn: (\d+) of (\d+)\n/gmu)];
  const known = listReports().length;
  process.kill(member.pid, 'SIGUSR2');
  const [, longest, total] = await eventually('the report of the turns', () => listReports()[known]);
  return Number(longest) / Number(total);
}

/** The server responds to no ping during a turn, and a client closes a connection whose ping waits too long. */
async function assertShortTurns(): Promise<void> {
  const share = await measureLongestTurn();
  assert.ok(share < 0.25, `one turn did ${share} of the work`);
}

const ping = ({ session }: GrpcClient): Promise<void> =>
  new Promise((resolve, reject) => session.ping((error) => (error === null ? resolve() : reject(error))));

test('ranges of everything hold up neither pings nor puts, and are of one moment under a compaction', async (t) => {
  const reader = new GrpcClient(t, member.url);
  await once(reader.session, 'connect');
  const writer = connect();
  const request = PutRequest.create({ key: Buffer.from('/other'), value: Buffer.from('later') });
  const put = async () => PutResponse.decode(await writer.call(KVService.put, request)).header?.revision ?? 0;
  await measureLongestTurn();
  const call = reader.open(KVService.txn.path);
  const chunks: Buffer[] = [];
  call.stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  call.stream.write(frameMessage(TxnRequest.encode({ success: Array(5).fill(wholeRange) })));
  const reading = call.end();
  const revisions = await until(reading, async () => {
    const [revision] = await Promise.all([put(), ping(reader)]);
    await writer.call(KVService.compact, CompactionRequest.create({ revision }));
    return revision;
  });
  await assertShortTurns();
  assert.equal((await reading).grpcStatus, 0);
  const answer = TxnResponse.decode(Buffer.concat(chunks).subarray(grpcHeaderBytes));
  assert.equal(answer.responses.length, 5);
  for (const { responseRange } of answer.responses) {
    assert.deepEqual([responseRange?.count, responseRange?.kvs.length], [keyCount, keyCount]);
  }
  const newest = revisions.at(-1) ?? 0;
  const seen = answer.header?.revision ?? 0;
  assert.ok(newest - seen >= 3, `asked at ${seen}, ${newest} was compacted meanwhile`);
  writer.close();
});

test('while everything is deleted others read on, and see nothing of it before its end; watchers see all of it', async () => {
  const [deleter, reader] = [connect(), connect()];
  const countNow = async () => {
    const request = RangeRequest.create({ ...everything, countOnly: true, serializable: true });
    return RangeResponse.decode(await reader.call(KVService.range, request)).count;
  };
  const whole = await countNow();
  const watched = (await deleter.watch())(whole);
  await measureLongestTurn();
  const deleting = deleter.call(KVService.deleteRange, DeleteRangeRequest.create(everything));
  const counts = await until(deleting, countNow);
  assert.equal(DeleteRangeResponse.decode(await deleting).deleted, whole);
  assert.deepEqual(
    [...new Set(counts)].filter((count) => count !== whole && count !== 0),
    [],
  );
  assert.ok(counts.filter((count) => count === whole).length >= 5, `${counts.length} counts meanwhile`);
  assert.equal(await countNow(), 0);
  const events = (await watched).flatMap((message) => message.events);
  await assertShortTurns();
  assert.equal(events.length, whole);
  assert.ok(
    events.every(
      ({ type, kv }) => type === Event_EventType.DELETE && kv?.modRevision === events[0]?.kv?.modRevision,
    ),
  );
  deleter.close();
  reader.close();
});
