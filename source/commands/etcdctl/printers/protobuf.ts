import { WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import { fromBytes } from '../../../base/bytes/byte-string.js';
import { createMessageMethods } from './messages.js';
import { type Printer, refuseOthers } from './printer.js';

export const protobufPrinter: Printer = refuseOthers('protobuf', {
  ...createMessageMethods((codec, message) => [fromBytes(codec.encode(message))]),
  watch: ({ header, events, compactRevision, canceled, created }) => [
    fromBytes(WatchResponse.encode({ header, events, compactRevision, canceled, created })),
  ],
});
