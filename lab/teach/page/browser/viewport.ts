/** A rectangle in the picture's coordinates. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

const CLOSEST = 12;
const STEP = 1.25;
/** Maximum pointer movement in a click, in pixels. */
const SLACK = 5;
const GLIDE_MS = 220;
/**
 * Pixels for each unit of the picture at which its labels, which are 10 or 11 units high, are easy
 * to read.
 */
const READABLE = 1.1;
/** The room around a selection, in units of the picture. */
const MARGIN = 60;

const withMargin = ({ x, y, width, height }: Box): Box => ({
  x: x - MARGIN,
  y: y - MARGIN,
  width: width + 2 * MARGIN,
  height: height + 2 * MARGIN,
});

/**
 * Pans and zooms a picture by its viewBox: with mouse and touch, and for the keyboard through the
 * returned functions.
 */
export function makeViewport(svg: SVGSVGElement) {
  const { x, y, width, height } = svg.viewBox.baseVal;
  const whole: Box = { x, y, width, height };
  let box = whole;
  let gliding = 0;
  const calm = matchMedia("(prefers-reduced-motion: reduce)");

  function put(next: Box): void {
    box = next;
    svg.setAttribute("viewBox", [next.x, next.y, next.width, next.height].join(" "));
    // One finger scrolls the page while the whole picture is visible, and pans a zoomed picture.
    svg.style.touchAction =
      next.width < whole.width || next.height < whole.height ? "none" : "pan-y";
  }

  function glide(to: Box): void {
    cancelAnimationFrame(gliding);
    if (calm.matches) {
      put(to);
      return;
    }
    const from = box;
    const began = performance.now();
    const frame = (now: number) => {
      // A frame's time may be earlier than the event that requested it.
      const part = Math.min(1, Math.max(0, now - began) / GLIDE_MS);
      const eased = 1 - (1 - part) ** 3;
      const between = (a: number, b: number) => a + (b - a) * eased;
      put({
        x: between(from.x, to.x),
        y: between(from.y, to.y),
        width: between(from.width, to.width),
        height: between(from.height, to.height),
      });
      if (part < 1) gliding = requestAnimationFrame(frame);
    };
    gliding = requestAnimationFrame(frame);
  }

  /** Converts window coordinates to the picture's. */
  function placeOf(clientX: number, clientY: number): DOMPoint {
    return new DOMPoint(clientX, clientY).matrixTransform(svg.getScreenCTM()?.inverse());
  }

  function zoomed(factor: number, at: { readonly x: number; readonly y: number }): Box {
    const size = Math.min(whole.width * 1.5, Math.max(whole.width / CLOSEST, box.width / factor));
    const scale = size / box.width;
    return {
      x: at.x - (at.x - box.x) * scale,
      y: at.y - (at.y - box.y) * scale,
      width: size,
      height: box.height * scale,
    };
  }
  const centre = () => ({ x: box.x + box.width / 2, y: box.y + box.height / 2 });
  const moved = (dx: number, dy: number): Box => ({ ...box, x: box.x + dx, y: box.y + dy });

  const pointers = new Map<number, PointerEvent>();
  let dragged = false;
  svg.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    if (pointers.size === 0) dragged = false;
    pointers.set(event.pointerId, event);
  });
  svg.addEventListener("pointermove", (event) => {
    const before = pointers.get(event.pointerId);
    if (!before) return;
    const [a, b] = [placeOf(before.clientX, before.clientY), placeOf(event.clientX, event.clientY)];
    if (
      !dragged &&
      Math.hypot(event.clientX - before.clientX, event.clientY - before.clientY) < SLACK
    )
      return;
    dragged = true;
    cancelAnimationFrame(gliding);
    // Capture the pointer only now: a click must reach the element below it.
    svg.setPointerCapture(event.pointerId);
    const other = [...pointers.values()].find(({ pointerId }) => pointerId !== event.pointerId);
    pointers.set(event.pointerId, event);
    if (!other) return put(moved(a.x - b.x, a.y - b.y));
    const still = placeOf(other.clientX, other.clientY);
    const apart = (p: DOMPoint) => Math.hypot(p.x - still.x, p.y - still.y);
    put(zoomed(apart(b) / Math.max(apart(a), 1), still));
  });
  for (const end of ["pointerup", "pointercancel"] as const)
    svg.addEventListener(end, (event) => pointers.delete(event.pointerId));
  svg.addEventListener("click", (event) => dragged && event.stopPropagation(), { capture: true });
  svg.addEventListener(
    "wheel",
    (event) => {
      const page = document.documentElement;
      // If the page can scroll, the wheel scrolls it.
      if (page.scrollHeight > page.clientHeight + 1 && !event.ctrlKey) return;
      event.preventDefault();
      cancelAnimationFrame(gliding);
      put(zoomed(Math.exp(-event.deltaY * 0.0015), placeOf(event.clientX, event.clientY)));
    },
    { passive: false },
  );
  put(whole);
  addEventListener("beforeprint", () => put(whole));

  /** Pixels for each unit of the picture, if this box is shown. */
  const scaleOf = ({ width, height }: Box) =>
    Math.min(svg.clientWidth / width, svg.clientHeight / height);

  /**
   * A readable view of a part. It shows the part's middle, or its upper left corner if the part is
   * too large.
   */
  function readableAt(part: Box): Box {
    const width = svg.clientWidth / READABLE;
    const height = svg.clientHeight / READABLE;
    const start = (at: number, size: number, seen: number, least: number, all: number) => {
      if (seen >= all) return least - (seen - all) / 2;
      const wanted = size > seen ? at : at - (seen - size) / 2;
      return Math.min(Math.max(wanted, least), least + all - seen);
    };
    return {
      x: start(part.x, part.width, width, whole.x, whole.width),
      y: start(part.y, part.height, height, whole.y, whole.height),
      width,
      height,
    };
  }

  /** Pans as little as needed to show this part. */
  function reveal(part: Box): void {
    const shift = (at: number, size: number, start: number, seen: number) =>
      size > seen ? 0 : Math.min(0, at - start) + Math.max(0, at + size - start - seen);
    const [dx, dy] = [
      shift(part.x, part.width, box.x, box.width),
      shift(part.y, part.height, box.y, box.height),
    ];
    if (dx !== 0 || dy !== 0) glide(moved(dx, dy));
  }

  /** A little less than READABLE, which a view from `readableAt` may miss by rounding. */
  const isReadable = () => scaleOf(box) >= READABLE * 0.95;

  return {
    /**
     * Shows this part, by default the upper left corner, without an animation. A picture that is
     * readable as a whole stays whole.
     */
    open: (part: Box = whole) => {
      if (!isReadable()) put(readableAt(part));
    },
    /** Brings this part into view, and zooms in if the labels are too small. */
    focus: (part: Box) => (isReadable() ? reveal(withMargin(part)) : glide(readableAt(part))),
    /** Whether this part fits into a readable view. */
    fitsReadably: (part: Box) => scaleOf(part) >= READABLE,
    zoom: (direction: 1 | -1) => glide(zoomed(STEP ** direction, centre())),
    pan: (right: number, down: number) => glide(moved(box.width * right, box.height * down)),
    whole: () => glide(whole),
    /** Shows this part with a margin, as large as possible. */
    fit: ({ x, y, width, height }: Box) => {
      const [wide, high] = [
        Math.max(width * 1.15, whole.width / 4),
        Math.max(height * 1.15, whole.height / 6),
      ];
      glide({
        x: x + width / 2 - wide / 2,
        y: y + height / 2 - high / 2,
        width: wide,
        height: high,
      });
    },
    reveal,
  };
}
