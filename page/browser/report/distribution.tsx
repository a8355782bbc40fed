/** The distribution of a measurement over all seeds: a histogram with the median and the 99th percentile. */

import type { Distribution } from '../../../lab/runs/trial/summary.ts';
import { countOf, formatValue } from './number-text.ts';

type Measured = Distribution['measured'][number];

const width = 360;
const height = 150;
const top = 30;
const bottom = 34;
const left = 34;
const right = 10;
const floor = height - bottom;
const barsMax = 24;
/** The width of a letter, in px. */
const letterPx = 6.2;
/** Round steps of durations, in ms. */
const durationSteps = [100, 200, 500, 1e3, 2e3, 5e3, 1e4, 15e3, 3e4, 6e4, 12e4, 3e5, 6e5, 18e5, 36e5];

interface HistogramProps {
  readonly distribution: Distribution;
  readonly failed: ReadonlySet<Measured['seed']>;
}

/** Draws the distribution of a measurement. */
export function DistributionFigure({ distribution, failed }: HistogramProps) {
  const { name, unit, trials, measured } = distribution;
  const values = finiteValues(distribution);
  const low = values[0] ?? 0;
  const high = values.at(-1) ?? 0;
  const isAlike = values.length === measured.length && formatValue(unit, low) === formatValue(unit, high);
  return (
    <figure>
      <figcaption>
        <b>{name}</b> <small>{countOf(trials, 'seed')}</small>
      </figcaption>
      {isAlike ? (
        <p>
          {formatValue(unit, low)} with {trials === 1 ? 'it' : 'every seed'}
        </p>
      ) : (
        <Histogram distribution={distribution} failed={failed} />
      )}
    </figure>
  );
}

/** Returns the values in order. JSON has null for a recovery that never came. */
function finiteValues({ measured }: Distribution): number[] {
  return measured.flatMap(({ value }) => value ?? []).sort((a, b) => a - b);
}

interface Bar {
  readonly seeds: readonly Measured['seed'][];
  readonly span: string;
}

interface Scale {
  readonly from: number;
  readonly step: number;
  /** The number of bars of values. After them, seeds without a value have a bar of their own. */
  readonly count: number;
  readonly hasNever: boolean;
}

function scaleOf(distribution: Distribution): Scale {
  const values = finiteValues(distribution);
  const low = values[0] ?? 0;
  const high = values.at(-1) ?? 0;
  const least = Math.max((high - low) / barsMax, 1e-6);
  const round = distribution.unit === 'duration' ? durationSteps.find((one) => one >= least) : undefined;
  const step = round ?? roundedUp(least);
  const from = Math.floor(low / step + 1e-9) * step;
  const count = Math.max(1, Math.ceil((high - from) / step + 1e-9));
  return { from, step, count, hasNever: values.length < distribution.measured.length };
}

function barsOf({ measured, unit }: Distribution, { from, step, count, hasNever }: Scale): Bar[] {
  const placeOf = ({ value }: Measured) =>
    value === null ? count : Math.min(count - 1, Math.floor((value - from) / step + 1e-9));
  return Array.from({ length: count + (hasNever ? 1 : 0) }, (_, i) => ({
    seeds: measured.filter((one) => placeOf(one) === i).map(({ seed }) => seed),
    span:
      i === count ? 'never' : `${formatValue(unit, from + i * step)} to ${formatValue(unit, from + (i + 1) * step)}`,
  }));
}

function Histogram({ distribution, failed }: HistogramProps) {
  const { name, unit, median, p99 } = distribution;
  const scale = scaleOf(distribution);
  const bars = barsOf(distribution, scale);
  const places = scale.count + (scale.hasNever ? 2 : 0);
  const barWidth = (width - left - right) / places;
  const most = bars.reduce((a, { seeds }) => Math.max(a, seeds.length), 1);
  const xOf = (value: number | null) =>
    left + (value === null ? places - 0.5 : (value - scale.from) / scale.step) * barWidth;
  const every = Math.ceil(scale.count / (unit === 'duration' ? 3 : 4));
  const ticks = Array.from({ length: Math.floor(scale.count / every) + 1 }, (_, i) => i * every);
  const label = `${name}: median ${formatValue(unit, median)}, 99% ${formatValue(unit, p99)}`;
  return (
    <svg viewBox={`0 0 ${width} ${height}`} role="img" aria-label={label}>
      {bars.map(({ seeds, span }, i) => {
        const tall = (seeds.length / most) * (floor - top);
        const bad = seeds.length === 0 ? 0 : (seeds.filter((seed) => failed.has(seed)).length / seeds.length) * tall;
        const x = left + (i === scale.count ? places - 1 : i) * barWidth;
        const place = { x, width: Math.max(1, barWidth - 1) };
        return (
          <g key={span}>
            <title>{`${span}: ${countOf(seeds.length, 'seed')} (${listSeeds(seeds)})`}</title>
            <rect class="failed" {...place} y={floor - bad} height={bad} />
            <rect class="answered" {...place} y={floor - tall} height={tall - bad} />
          </g>
        );
      })}
      <path class="axis" d={`M${left} ${floor}H${width - right}`} />
      <text x={left - 5} y={top + 4} text-anchor="end">
        {most}
      </text>
      <text x={left - 5} y={floor} text-anchor="end">
        0
      </text>
      <text x={left} y={height - 3}>
        bars: seeds
      </text>
      {ticks.map((tick) => {
        const text = formatValue(unit, scale.from + tick * scale.step);
        const x = Math.min(left + tick * barWidth, width - (text.length * letterPx) / 2);
        return (
          <text key={tick} x={x} y={floor + 14} text-anchor="middle">
            {text}
          </text>
        );
      })}
      {scale.hasNever && (
        <text x={width - right} y={floor + 14} text-anchor="end">
          never
        </text>
      )}
      <Marks median={xOf(median)} p99={xOf(p99)} />
    </svg>
  );
}

/** Draws the median and the 99th percentile, with one name for both where they are close. */
function Marks({ median, p99 }: { median: number; p99: number }) {
  const isNear = Math.abs(median - p99) < 11 * letterPx;
  const names: readonly (readonly [string, number])[] = isNear
    ? [['median, 99%', (median + p99) / 2]]
    : [
        ['median', median],
        ['99%', p99],
      ];
  return (
    <>
      <path class="quantile" d={`M${median} ${top - 8}V${floor}M${p99} ${top - 8}V${floor}`} />
      {names.map(([text, x]) => {
        const half = (text.length * letterPx) / 2;
        return (
          <text key={text} x={Math.min(Math.max(x, half), width - half)} y={top - 14} text-anchor="middle">
            {text}
          </text>
        );
      })}
    </>
  );
}

function listSeeds(seeds: readonly Measured['seed'][]): string {
  return `${seeds.slice(0, 8).join(', ')}${seeds.length > 8 ? '…' : ''}`;
}

/** Returns the next number of 1, 2 or 5 with zeros. */
function roundedUp(least: number): number {
  const power = 10 ** Math.floor(Math.log10(least));
  return power * ([1, 2, 5].find((one) => one * power >= least * 0.999) ?? 10);
}
