/** Figures with a row for each lab: the distribution of a measure, and its difference to the baseline. */

import * as Plot from '@observablehq/plot';
import type { ComparedMeasure, MeasureResult } from '../compare/comparison.ts';
import {
  axisOf,
  bottomAxis,
  colourOf,
  colours,
  type Figure,
  figureWidth,
  fitLines,
  headingMarks,
  letterWidth,
  lineHeight,
} from './figure.ts';
import type { FigureName } from './plot-files.ts';
import { cellsOfLab, columnOf, type Study } from './study.ts';

const rowHeight = 20;

/** Shows the value of each seed as a line, half of them under a bar, and their median as a point. */
export function distributionFigure(study: Study, measure: ComparedMeasure, name: FigureName): Figure {
  const { seeds } = study.comparison;
  const finite = measure.results.map(({ values }) => values.filter((value) => Number.isFinite(value)) as number[]);
  const { title, unit } = axisOf(measure, Math.max(0, ...finite.flat()));
  const points = finite.flatMap((values, lab) => values.map((value) => ({ lab, value: value / unit })));
  const boxes = finite.flatMap((values, lab) => {
    if (values.length === 0) return [];
    const sorted = values.toSorted((a, b) => a - b);
    const at = (share: number) => quantileOf(sorted, share) / unit;
    const colour = colourOf(measure, measure.results[lab] as MeasureResult);
    return [{ lab, low: at(0.25), median: at(0.5), high: at(0.75), colour }];
  });
  return {
    name,
    about: `${measure.name} of each seed, with the median and the interquartile range`,
    data: [
      [...study.fields.map((field) => field.name), 'seed', columnOf(measure)],
      ...measure.results.flatMap(({ values }, lab) =>
        seeds.map((seed, i) => [...cellsOfLab(study, lab), seed, values[i]]),
      ),
    ],
    plot: rowPlot(study, title, [
      Plot.tickX(points, { x: 'value', y: 'lab', stroke: colours.text, strokeOpacity: 0.3, inset: 3 }),
      Plot.ruleY(boxes, { x1: 'low', x2: 'high', y: 'lab', stroke: 'colour', strokeWidth: 5 }),
      Plot.dot(boxes, { x: 'median', y: 'lab', r: 4, fill: 'white', stroke: 'colour', strokeWidth: 2 }),
    ]),
  };
}

/** Shows the mean difference of each lab to the baseline, with its 95 % interval. */
export function differenceFigure(study: Study, measure: ComparedMeasure, name: FigureName): Figure {
  const { results, worst } = measure;
  const differences = results.flatMap((result, lab) => {
    const { difference } = result;
    return difference === undefined ? [] : [{ lab, ...difference, colour: colourOf(measure, result) }];
  });
  const { title, unit } = axisOf(measure, Math.max(0, ...differences.map(({ low, high }) => Math.max(-low, high))));
  const scaled = differences.map(({ lab, mean, low, high, colour }) => {
    return { lab, mean: mean / unit, low: low / unit, high: high / unit, colour };
  });
  const good = worst === 'most' ? 'less' : 'more';
  return {
    name,
    about: `the mean difference in ${measure.name} from the first row, with its 95 % interval`,
    data: [
      [...study.fields.map((field) => field.name), `difference in ${columnOf(measure)}`, 'low', 'high', 'pairs'],
      ...differences.map(({ lab, mean, low, high, pairs }) => [...cellsOfLab(study, lab), mean, low, high, pairs]),
    ],
    plot: rowPlot(study, `${title}: difference from the first row, ${good} is better`, [
      Plot.ruleX([0], { stroke: colours.text }),
      Plot.dot([{ lab: 0 }], { x: 0, y: 'lab', r: 4, fill: 'white', stroke: colours.text }),
      Plot.ruleY(scaled, { x1: 'low', x2: 'high', y: 'lab', stroke: 'colour', strokeWidth: 3 }),
      Plot.dot(scaled, { x: 'mean', y: 'lab', r: 4, fill: 'colour' }),
    ]),
  };
}

/** Returns a quantile of sorted values, between the two nearest ones. */
export function quantileOf(sorted: readonly number[], share: number): number {
  const at = share * (sorted.length - 1);
  const below = sorted[Math.floor(at)] ?? Number.NaN;
  const above = sorted[Math.ceil(at)] ?? Number.NaN;
  return below + (above - below) * (at - Math.floor(at));
}

/** The labels of the rows stand on the left, and the names of their fields above them. */
function rowPlot(study: Study, title: string, marks: Plot.Markish[]): Plot.PlotOptions {
  const labels = study.labs.map((_, lab) => cellsOfLab(study, lab).join(', '));
  const heading = fitLines(study.fields.map(({ name }) => name).join(', '));
  const marginLeft = Math.min(figureWidth / 2, 12 + letterWidth * Math.max(...labels.map(({ length }) => length)));
  const marginTop = 6 + lineHeight * heading.length;
  const { x, marginBottom } = bottomAxis(title);
  return {
    width: figureWidth,
    height: marginTop + marginBottom + rowHeight * labels.length,
    marginLeft,
    marginTop,
    marginBottom,
    marginRight: 14,
    x: { ...x, labelAnchor: 'right', ticks: 5, grid: true },
    y: {
      label: null,
      domain: labels.map((_, lab) => lab),
      tickFormat: (lab: number) => labels[lab] ?? '',
      tickSize: 0,
    },
    marks: [...headingMarks(heading, marginLeft, marginTop), ...marks],
  };
}
