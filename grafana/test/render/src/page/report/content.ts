import { type DataFrame, FieldType } from '@grafana/data';
import type { Cell, PanelContent, Tile } from '../../protocol';
import { colourOf } from './colour';
import { all, isTextCut, needsScrolling, sticksOutVertically, textOf } from './dom';

export function readContent(type: string, panel: Element, frames: DataFrame[]): PanelContent {
  if (type === 'stat') return readStat(panel);
  return type === 'table' ? readTable(panel) : readGraph(panel, frames);
}

function readStat(panel: Element): PanelContent {
  const tiles = all(panel, '.stat-tile');
  const isClipped = (tile: Element) =>
    textLines(tile).some((line) =>
      [tile, panel].some((box) => isTextCut(line, box) || sticksOutVertically(line, box)),
    );
  return { tiles: tiles.map(readTile), isOverflowing: tiles.some(isClipped) };
}

/** A tile's optional name, and its value. */
const textLines = (tile: Element) => all(tile, ':scope > :first-child > div');

function readTile(tile: Element): Tile {
  const [value = tile, name] = textLines(tile).reverse();
  return { name: textOf(name), text: textOf(value), colour: colourOf(value) };
}

function readTable(panel: Element): PanelContent {
  const columns = all(panel, '[role=columnheader]').map(textOf);
  const readCell = (cell: Element, index: number): Cell => ({
    column: columns[index] ?? '',
    text: textOf(cell),
    colour: colourOf(cell),
    link: cell.querySelector('a')?.getAttribute('href') ?? '',
    isCut: isTextCut(cell),
  });
  return {
    rows: all(panel, '.rdg-row:not(.rdg-summary-row)').map((row) =>
      all(row, '[role=gridcell]').map(readCell),
    ),
    isOverflowing: all(panel, '[role=grid]').some(needsScrolling),
  };
}

function readGraph(panel: Element, frames: DataFrame[]): PanelContent {
  const values = frames
    .flatMap((frame) => frame.fields)
    .filter((field) => field.type === FieldType.number)
    .flatMap((field) => field.values as unknown[]);
  return {
    // A legend is a list or a table.
    legend: all(panel, '.panel-content :is(li, td) button').map(textOf).filter(Boolean),
    // The lines are on a canvas, so this is the one figure that does not come from the DOM.
    pointCount: values.filter(Number.isFinite).length,
    isOverflowing: false,
  };
}
