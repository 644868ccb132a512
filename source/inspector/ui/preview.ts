import type { UiState } from './reduce.js';

const previewColumnsMin = 120;

export const hasRoomForPreview = ({ focus, columns }: UiState): boolean =>
  focus === 'keys' && columns >= previewColumnsMin;

export const isPreviewVisible = (ui: UiState): boolean => hasRoomForPreview(ui) && !ui.isZoomed;
