/** Finds text that is hard to read, as an expression for a browser. */

/**
 * Evaluates to a list of the texts whose contrast to what is behind them is below 4.5, each with its colours. Disabled
 * buttons need none.
 */
export const lowContrast = `(() => {
  // A mixed colour is color(srgb R G B), with parts from 0 to 1.
  const scaleOf = (colour, i) => (i < 3 && colour.startsWith('color(') ? 255 : 1);
  const parse = (colour) => (colour.match(/[\\d.]+/g) ?? []).map((part, i) => Number(part) * scaleOf(colour, i));
  const luminance = (rgb) => {
    const [r, g, b] = rgb.map((part) => part / 255).map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const behind = (element) => {
    for (let at = element; at !== null; at = at.parentElement) {
      const { backgroundColor, backgroundImage } = getComputedStyle(at);
      if (backgroundImage !== 'none') return undefined;
      const [r, g, b, alpha = 1] = parse(backgroundColor);
      if (alpha === 1) return [r, g, b];
      if (alpha > 0) return undefined;
    }
    return [255, 255, 255];
  };
  const found = new Set();
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { parentElement: element, textContent } = texts.currentNode;
    if (textContent.trim() === '' || !element.checkVisibility({ visibilityProperty: true, opacityProperty: true })) continue;
    if (element.closest(':disabled, svg') !== null) continue;
    const ground = behind(element);
    const ink = parse(getComputedStyle(element).color).slice(0, 3);
    if (ground === undefined) continue;
    const [dark, light] = [luminance(ground), luminance(ink)].sort((a, b) => a - b);
    const ratio = (light + 0.05) / (dark + 0.05);
    if (ratio < 4.5) found.add(textContent.trim().slice(0, 30) + ': ' + ratio.toFixed(2) + ' in ' + (element.className || element.tagName));
  }
  return [...found];
})()`;
