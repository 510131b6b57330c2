/** The minimum width of a row's label. All sizes are in pixels. */
export const MIN_LABEL_WIDTH = 220;

const MIN_COLUMN_WIDTH = 20;
const DEFAULT_COLUMN_WIDTH = 44;
const MIN_HEAD_HEIGHT = 24;
/** A longer name is truncated. */
const MAX_NAME_LENGTH = 88;
const CHARACTER_WIDTH = 8;

export interface ColumnLayout {
  readonly columnWidth: number;
  readonly headHeight: number;
  /** Whether the names are written vertically, because they are wider than the columns. */
  readonly isVertical: boolean;
}

/** Fits the columns of all nodes into a diagram. If even the narrowest columns would not fit, the diagram scrolls. */
export const layOutColumns = (nodes: readonly string[], diagramWidth: number): ColumnLayout => {
  const characters = nodes.reduce((longest, { length }) => Math.max(longest, length), 0);
  const nameLength = Math.min(MAX_NAME_LENGTH, characters * CHARACTER_WIDTH + 4);
  const available = Math.floor((diagramWidth - MIN_LABEL_WIDTH) / Math.max(1, nodes.length));
  const preferred = Math.max(DEFAULT_COLUMN_WIDTH, nameLength <= available ? nameLength : 0);
  const columnWidth = Math.max(MIN_COLUMN_WIDTH, Math.min(preferred, available));
  const isVertical = nameLength > columnWidth;
  return { columnWidth, headHeight: Math.max(MIN_HEAD_HEIGHT, isVertical ? nameLength : 0), isVertical };
};
