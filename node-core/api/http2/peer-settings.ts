/** The HTTP/2 settings that a client announces. */

import {
  ConnectionError,
  defaultMaxFrameBytes,
  ErrorCode,
  largestMaxFrameBytes,
  largestWindowBytes,
  SettingId,
} from '../../formats/http2.js';

const settingBytes = 6;

/** The settings in a SETTINGS frame that concern the sender of responses. An absent setting does not change. */
export interface PeerSettings {
  readonly headerTableBytes?: number;
  readonly initialWindowBytes?: number;
  readonly maxFrameBytes?: number;
}

/**
 * Reads a SETTINGS frame. If a setting occurs twice, the last value counts (RFC 9113 §6.5.3). Unknown
 * settings are ignored.
 * @throws ConnectionError for invalid values
 */
export function parseSettings(payload: Buffer): PeerSettings {
  if (payload.length % settingBytes !== 0) {
    throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, `SETTINGS of ${payload.length} bytes`);
  }
  let settings: PeerSettings = {};
  for (let at = 0; at < payload.length; at += settingBytes) {
    settings = { ...settings, ...parseSetting(payload.readUInt16BE(at), payload.readUInt32BE(at + 2)) };
  }
  return settings;
}

function parseSetting(id: number, value: number): PeerSettings {
  switch (id) {
    case SettingId.HEADER_TABLE_SIZE:
      return { headerTableBytes: value };
    case SettingId.ENABLE_PUSH:
      checkSetting(value <= 1, ErrorCode.PROTOCOL_ERROR, id, value);
      return {};
    case SettingId.INITIAL_WINDOW_SIZE:
      checkSetting(value <= largestWindowBytes, ErrorCode.FLOW_CONTROL_ERROR, id, value);
      return { initialWindowBytes: value };
    case SettingId.MAX_FRAME_SIZE:
      checkSetting(
        value >= defaultMaxFrameBytes && value <= largestMaxFrameBytes,
        ErrorCode.PROTOCOL_ERROR,
        id,
        value,
      );
      return { maxFrameBytes: value };
    default:
      return {};
  }
}

function checkSetting(isAllowed: boolean, code: ErrorCode, id: number, value: number): void {
  if (!isAllowed) {
    throw new ConnectionError(code, `setting ${id} must not be ${value}`);
  }
}
