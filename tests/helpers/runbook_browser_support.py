"""Window sizes and JavaScript layout checks for the browser tests."""

from __future__ import annotations

# The printable 182 mm of an A4 page, in CSS pixels.
PRINT_WIDTH = 688
WIDTHS = {"phone": (360, "screen"), "desktop": (1280, "screen"), "paper": (PRINT_WIDTH, "print")}
# Lists the elements that extend beyond the window, each with its right edge.
FIND_OVERFLOW = """(() => {
  const width = document.documentElement.clientWidth;
  const out = [...document.querySelectorAll('body *')].filter(e => e.getBoundingClientRect().right > width + 0.5)
    .map(e => `${e.tagName} ${e.textContent.slice(0, 40)} ${e.getBoundingClientRect().right}`);
  return {scrolls: document.documentElement.scrollWidth > width, out, width};
})()"""
# Lists the texts whose contrast with their background is below 4.5:1, the minimum for WCAG 2 level AA.
FIND_LOW_CONTRAST = """(() => {
  const canvas = document.createElement('canvas').getContext('2d', {willReadFrequently: true});
  const rgba = colour => { canvas.clearRect(0, 0, 1, 1); canvas.fillStyle = colour; canvas.fillRect(0, 0, 1, 1);
    return canvas.getImageData(0, 0, 1, 1).data; };
  const light = c => { const [r, g, b] = [...c].slice(0, 3).map(v => v / 255).map(v => v <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b; };
  const behind = e => { for (; e; e = e.parentElement) { const c = rgba(getComputedStyle(e).backgroundColor); if (c[3] === 255) return c; }
    return [255, 255, 255, 255]; };
  const drawn = text => { const b = text.getBBox(); let best = null, size = 1e12;
    for (const r of text.closest('svg').querySelectorAll('rect')) { const o = r.getBBox(); const fill = getComputedStyle(r).fill;
      if (fill !== 'none' && b.x >= o.x && b.y >= o.y - 1 && b.y <= o.y + o.height && o.width * o.height < size) { best = fill; size = o.width * o.height; } }
    return best ? rgba(best) : behind(text.closest('svg')); };
  const found = new Set(); let looked = 0;
  const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let n = walk.nextNode(); n; n = walk.nextNode()) {
    const e = n.parentElement;
    if (!n.data.trim() || getComputedStyle(e).display === 'none' || !e.getClientRects().length) continue;
    const text = e.closest('text');
    const fore = rgba(text ? getComputedStyle(e).fill : getComputedStyle(e).color), back = text ? drawn(text) : behind(e);
    const [a, b] = [light(fore), light(back)].sort((x, y) => y - x);
    looked += 1;
    if ((a + 0.05) / (b + 0.05) < 4.5) found.add(`${e.tagName}.${e.className.baseVal ?? e.className} ${n.data.trim().slice(0, 30)} ${((a + 0.05) / (b + 0.05)).toFixed(2)}`);
  }
  return {found: [...found].slice(0, 20), looked, paper: light(behind(document.body))};
})()"""


def count_pdf_pages(pdf: bytes) -> int:
    return pdf.count(b"/Type /Page\n") + pdf.count(b"/Type /Page ")
