import { ConnectionError, ErrorCode, Flag, FrameType } from '../../formats/http2.js';
import { withoutPadding, withoutPriority } from './frame-payload.js';
import { type FieldList, HpackDecoder } from './hpack-decoder.js';
import type { ConnectionLimits } from './limits.js';

export type FieldsListener = (streamId: number, endStream: boolean, list: FieldList) => void;

/** A field block whose last frame has not arrived. */
interface OpenBlock {
  readonly streamId: number;
  readonly endStream: boolean;
  readonly fragments: Buffer[];
  byteLength: number;
}

/** Joins HEADERS and CONTINUATION frames to field blocks, and decodes the blocks in order (RFC 9113 §4.3). */
export class FieldReader {
  readonly #limits: ConnectionLimits;
  readonly #onFields: FieldsListener;
  readonly #decoder: HpackDecoder;
  #open: OpenBlock | undefined;

  constructor(limits: ConnectionLimits, onFields: FieldsListener) {
    this.#limits = limits;
    this.#onFields = onFields;
    this.#decoder = new HpackDecoder(limits.maxHeaderListBytes);
  }

  /**
   * Other frames must not come between the frames of a block (§6.10).
   * @throws ConnectionError if a frame of this type is not allowed now
   */
  checkOrder(type: number): void {
    const isContinued = this.#open !== undefined;
    if (isContinued !== (type === FrameType.CONTINUATION)) {
      throw protocolError(
        isContinued ? 'a field block must end before other frames' : 'CONTINUATION without HEADERS',
      );
    }
  }

  receiveHeaders(flags: number, streamId: number, payload: Buffer): void {
    if (streamId % 2 === 0) {
      throw protocolError(`a client cannot open stream ${streamId}`);
    }
    const fragment = withoutPriority(flags, withoutPadding(flags, payload));
    const endStream = (flags & Flag.END_STREAM) !== 0;
    if ((flags & Flag.END_HEADERS) !== 0) {
      this.#onFields(streamId, endStream, this.#decoder.decode(fragment));
    } else {
      const fragments = [Buffer.from(fragment)];
      this.#open = { streamId, endStream, fragments, byteLength: fragment.length };
    }
  }

  /** @throws ConnectionError if the block is too large */
  receiveContinuation(flags: number, streamId: number, payload: Buffer): void {
    const block = this.#open;
    if (block === undefined || block.streamId !== streamId) {
      throw protocolError('CONTINUATION belongs to another stream');
    }
    block.fragments.push(Buffer.from(payload));
    block.byteLength += payload.length;
    const { maxHeaderBlockBytes, maxHeaderBlockFrames } = this.#limits;
    if (block.byteLength > maxHeaderBlockBytes || block.fragments.length > maxHeaderBlockFrames) {
      throw new ConnectionError(ErrorCode.ENHANCE_YOUR_CALM, 'the header block of a request is too large');
    }
    if ((flags & Flag.END_HEADERS) !== 0) {
      this.#open = undefined;
      const whole = Buffer.concat(block.fragments, block.byteLength);
      this.#onFields(streamId, block.endStream, this.#decoder.decode(whole));
    }
  }
}

export function protocolError(message: string): ConnectionError {
  return new ConnectionError(ErrorCode.PROTOCOL_ERROR, message);
}
