/** Writes the figures of a study into a folder: each as SVG, PNG and CSV. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { plot } from '@observablehq/plot';
import { initWasm, Resvg } from '@resvg/resvg-wasm';
import { createDocument } from 'domino';
import { writeOutput } from '../../../cluster/files/output-file.ts';
import { outputKinds } from '../../../engine/disk/output-kinds.ts';
import { showControls } from '../../../protocol/text/control-characters.ts';
import { formatCsv } from '../../../protocol/text/csv.ts';
import { escapeXml } from '../../../story/report/junit-xml.ts';
import { colours, type Figure, figureWidth, fontSize } from './figure.ts';
import { lostOverTimeFigure } from './lost-over-time.ts';
import { differenceFigure, distributionFigure } from './row-plots.ts';
import type { Study } from './study.ts';

/** Writes all figures. `source` says where the numbers are from. Returns the names of the figures. */
export async function writeFigures(folder: string, study: Study, source: string): Promise<string[]> {
  const figures = figuresOf(study);
  for (const figure of figures) {
    const file = join(folder, figure.name);
    const svg = drawSvg(figure, source);
    writeOutput(`${file}.svg`, outputKinds.plot, svg);
    writeOutput(`${file}.png`, outputKinds.besidePlot, await drawPng(svg));
    writeOutput(`${file}.csv`, outputKinds.besidePlot, formatCsv(figure.data));
  }
  return figures.map(({ name }) => name);
}

/** Returns the figures that have something to show. */
export function figuresOf(study: Study): Figure[] {
  const { comparison, measure, labs } = study;
  const main = comparison.measures.find(({ name }) => name === measure);
  const recovery = comparison.measures.find(({ name }) => name === 'recovery');
  return [
    main && distributionFigure(study, main, 'distribution'),
    main && labs.length > 1 ? differenceFigure(study, main, 'difference') : undefined,
    recovery && recovery !== main ? distributionFigure(study, recovery, 'time-to-recover') : undefined,
    lostOverTimeFigure(study),
  ].filter((figure) => figure !== undefined);
}

/** The width in print, as a column of a paper has it. */
const printedMm = 88;
/** The width of the PNG in pixels: enough for a slide that fills a screen. */
const pixels = 1360;
const family = 'Atkinson Hyperlegible';
const packages = createRequire(import.meta.url);

/** Returns a figure as an SVG document. `source` says where its numbers are from. */
export function drawSvg(figure: Figure, source: string): string {
  const document = createDocument('<!doctype html>');
  const drawing = plot({ ...figure.plot, document, style: { color: colours.text } });
  const { height = figureWidth } = figure.plot;
  // XML has no control characters, and names may have them.
  const content = showControls(String(drawing.innerHTML))
    // The style is for browsers alone, and the entity for HTML.
    .replace(/<style>[\s\S]*?<\/style>/, '')
    .replaceAll('&nbsp;', '&#160;')
    // Nobody sees a thousandth of a unit, and it would double the size of the file.
    .replace(/="[^"]*"/g, (attribute) =>
      attribute.replace(/(?<![\d.])\d+\.\d{3,}/g, (number) => Number(number).toFixed(2)),
    );
  const size = `width="${printedMm}mm" height="${((printedMm * height) / figureWidth).toFixed(2)}mm"`;
  const font = `font-family="'${family}', Helvetica, Arial, sans-serif" font-size="${fontSize}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 0 ${figureWidth} ${height}" ${font} text-anchor="middle" fill="currentColor" color="${colours.text}">`,
    `<title>${escapeXml(figure.about)}</title><desc>${escapeXml(source)}</desc>`,
    `<rect width="100%" height="100%" fill="white"/>`,
    `${content}</svg>\n`,
  ].join('\n');
}

let isReady: Promise<void> | undefined;

/** Returns an SVG as a PNG. */
export async function drawPng(svg: string): Promise<Uint8Array> {
  isReady ??= initWasm(readFileSync(packages.resolve('@resvg/resvg-wasm/index_bg.wasm')));
  await isReady;
  const fontBuffers = ['latin-400', 'latin-700', 'latin-ext-400'].map((name) =>
    readFileSync(
      packages.resolve(`@fontsource/atkinson-hyperlegible/files/atkinson-hyperlegible-${name}-normal.woff2`),
    ),
  );
  const image = new Resvg(svg, {
    fitTo: { mode: 'width', value: pixels },
    font: { fontBuffers, defaultFontFamily: family, sansSerifFamily: family },
  });
  return image.render().asPng();
}
