/** The colours and the font of the theme, for what is drawn on a canvas. */

/** The variables of `app.css` that canvases use. */
export type ColourName =
  | 'card'
  | 'ground'
  | 'ink'
  | 'soft'
  | 'line'
  | 'well'
  | 'waiting'
  | 'waiting-mark'
  | 'wrong'
  | 'idle'
  | 'fault'
  | 'fault-soft'
  | 'hatch';

const values = new Map<string, string>();
let theme: string | undefined;

/** Returns a colour of the present theme. It is read once, since reading styles lets the browser compute them. */
export function colourOf(name: ColourName): string {
  return themeValue(`--${name}`);
}

/** Returns the font for a text of some px. */
export function fontOf(weight: number, px: number): string {
  return `${weight} ${px}px ${themeValue('font-family')}`;
}

function themeValue(name: string): string {
  const root = document.documentElement;
  if (theme !== root.dataset.theme) values.clear();
  theme = root.dataset.theme;
  return values.getOrInsertComputed(name, () => getComputedStyle(root).getPropertyValue(name));
}
