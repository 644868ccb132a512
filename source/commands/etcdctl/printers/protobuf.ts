import { ResponseHeader, WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import { fromBytes } from '../../../base/bytes/byte-string.js';
import { createMessageMethods } from './messages.js';
import { type Acknowledgement, type Printer, refuseOthers } from './printer.js';

/** Go's client wraps the responses about leases in structs that marshal only their header. */
const formatHeader = ({ header = ResponseHeader.create() }: Acknowledgement) => [
  fromBytes(ResponseHeader.encode(header)),
];

export const protobufPrinter: Printer = refuseOthers('protobuf', {
  ...createMessageMethods((codec, message) => [fromBytes(codec.encode(message))]),
  leaseGrant: formatHeader,
  leaseKeepAlive: formatHeader,
  leaseTimeToLive: formatHeader,
  leaseList: formatHeader,
  watch: ({ header, events, compactRevision, canceled, created }) => [
    fromBytes(WatchResponse.encode({ header, events, compactRevision, canceled, created })),
  ],
});
