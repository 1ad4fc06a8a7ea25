/** A rectangle in the coordinates of the SVG diagram. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

const MAX_ZOOM = 12;
const ZOOM_STEP = 1.25;
/** How many pixels the pointer must move before a click turns into a drag. */
const DRAG_THRESHOLD_PX = 5;
const GLIDE_MS = 220;
/**
 * The zoom level, in screen pixels per SVG unit, at which the diagram's labels are easy to read.
 * The labels are 10 or 11 units high.
 */
const READABLE = 1.1;
/** A diagram that fits at this zoom level opens whole, because its labels can still be made out. */
const LEGIBLE = 0.6;
/** The space to keep visible around a selected object, in SVG units. */
const MARGIN = 60;

const withMargin = ({ x, y, width, height }: Box): Box => ({
  x: x - MARGIN,
  y: y - MARGIN,
  width: width + 2 * MARGIN,
  height: height + 2 * MARGIN,
});

/**
 * Adds panning and zooming to an SVG diagram by changing the diagram's viewBox. Handles mouse and
 * touch events itself, and returns functions for the keyboard handlers to call.
 */
export function makeViewport(svg: SVGSVGElement) {
  const { x, y, width, height } = svg.viewBox.baseVal;
  const whole: Box = { x, y, width, height };
  let box = whole;
  let gliding = 0;
  const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

  function setViewBox(next: Box): void {
    box = next;
    svg.setAttribute("viewBox", [next.x, next.y, next.width, next.height].join(" "));
    // A one-finger swipe scrolls the page while the whole diagram is visible, and pans the diagram
    // while the diagram is zoomed in.
    svg.style.touchAction =
      next.width < whole.width || next.height < whole.height ? "none" : "pan-y";
  }

  function glide(to: Box): void {
    cancelAnimationFrame(gliding);
    if (reducedMotion.matches) {
      setViewBox(to);
      return;
    }
    const from = box;
    const began = performance.now();
    const frame = (now: number) => {
      // An animation frame's timestamp can be earlier than the start of the animation, so keep the
      // elapsed time from becoming negative.
      const progress = Math.min(1, Math.max(0, now - began) / GLIDE_MS);
      const eased = 1 - (1 - progress) ** 3;
      const between = (a: number, b: number) => a + (b - a) * eased;
      setViewBox({
        x: between(from.x, to.x),
        y: between(from.y, to.y),
        width: between(from.width, to.width),
        height: between(from.height, to.height),
      });
      if (progress < 1) gliding = requestAnimationFrame(frame);
    };
    gliding = requestAnimationFrame(frame);
  }

  /** Converts a position in the browser window to the coordinates of the SVG diagram. */
  function toSvgPoint(clientX: number, clientY: number): DOMPoint {
    return new DOMPoint(clientX, clientY).matrixTransform(svg.getScreenCTM()?.inverse());
  }

  function zoomed(factor: number, at: { readonly x: number; readonly y: number }): Box {
    const size = Math.min(whole.width * 1.5, Math.max(whole.width / MAX_ZOOM, box.width / factor));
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
    const previous = toSvgPoint(before.clientX, before.clientY);
    const current = toSvgPoint(event.clientX, event.clientY);
    const movedPx = Math.hypot(event.clientX - before.clientX, event.clientY - before.clientY);
    if (!dragged && movedPx < DRAG_THRESHOLD_PX) return;
    dragged = true;
    cancelAnimationFrame(gliding);
    // Capture the pointer only once a drag has started. Capturing on pointerdown would keep a plain
    // click from reaching the object under the pointer.
    svg.setPointerCapture(event.pointerId);
    const other = [...pointers.values()].find(({ pointerId }) => pointerId !== event.pointerId);
    pointers.set(event.pointerId, event);
    if (!other) return setViewBox(moved(previous.x - current.x, previous.y - current.y));
    const otherFinger = toSvgPoint(other.clientX, other.clientY);
    const fingerGap = (p: DOMPoint) => Math.hypot(p.x - otherFinger.x, p.y - otherFinger.y);
    setViewBox(zoomed(fingerGap(current) / Math.max(fingerGap(previous), 1), otherFinger));
  });
  for (const end of ["pointerup", "pointercancel"] as const)
    svg.addEventListener(end, (event) => pointers.delete(event.pointerId));
  svg.addEventListener("click", (event) => dragged && event.stopPropagation(), { capture: true });
  svg.addEventListener(
    "wheel",
    (event) => {
      const page = document.documentElement;
      // If the page is taller than the window, let the mouse wheel scroll the page. The wheel then
      // zooms the diagram only while Ctrl is held.
      if (page.scrollHeight > page.clientHeight + 1 && !event.ctrlKey) return;
      event.preventDefault();
      cancelAnimationFrame(gliding);
      setViewBox(
        zoomed(Math.exp(-event.deltaY * 0.0015), toSvgPoint(event.clientX, event.clientY)),
      );
    },
    { passive: false },
  );
  setViewBox(whole);
  addEventListener("beforeprint", () => setViewBox(whole));

  /**
   * Returns the zoom level, in screen pixels per SVG unit, at which the given box fills the
   * viewport.
   */
  const scaleOf = ({ width, height }: Box) =>
    Math.min(svg.clientWidth / width, svg.clientHeight / height);

  /**
   * Returns a viewBox that shows an area of the diagram at a readable zoom level. The viewBox is
   * centred on the area, or starts at the area's upper left corner if the area does not fit.
   */
  function readableAt(part: Box): Box {
    const width = svg.clientWidth / READABLE;
    const height = svg.clientHeight / READABLE;
    const start = (
      partStart: number,
      partSize: number,
      viewSize: number,
      wholeStart: number,
      wholeSize: number,
    ) => {
      if (viewSize >= wholeSize) return wholeStart - (viewSize - wholeSize) / 2;
      const wanted = partSize > viewSize ? partStart : partStart - (viewSize - partSize) / 2;
      return Math.min(Math.max(wanted, wholeStart), wholeStart + wholeSize - viewSize);
    };
    return {
      x: start(part.x, part.width, width, whole.x, whole.width),
      y: start(part.y, part.height, height, whole.y, whole.height),
      width,
      height,
    };
  }

  /** Pans the diagram by the smallest distance that brings the given area into view. */
  function reveal(part: Box): void {
    const shift = (partStart: number, partSize: number, viewStart: number, viewSize: number) => {
      if (partSize > viewSize) return 0;
      const backwards = Math.min(0, partStart - viewStart);
      const forwards = Math.max(0, partStart + partSize - viewStart - viewSize);
      return backwards + forwards;
    };
    const dx = shift(part.x, part.width, box.x, box.width);
    const dy = shift(part.y, part.height, box.y, box.height);
    if (dx !== 0 || dy !== 0) glide(moved(dx, dy));
  }

  /**
   * True if the diagram's labels are readable at the current zoom level. Allows 5% less than the
   * readable zoom level (READABLE), because rounding can leave a view that was zoomed to exactly
   * that level just below it.
   */
  const isReadable = () => scaleOf(box) >= READABLE * 0.95;

  return {
    /**
     * Sets the initial view without an animation: zooms in on the given area, by default the
     * diagram's upper left corner. Does nothing if the whole diagram is legible.
     */
    open: (part: Box = whole) => {
      if (scaleOf(whole) < LEGIBLE) setViewBox(readableAt(part));
    },
    /**
     * Brings the given area of the diagram into view, and zooms in if the labels are too small to
     * read.
     */
    focus: (part: Box) => (isReadable() ? reveal(withMargin(part)) : glide(readableAt(part))),
    /** True if the given area of the diagram fits into the viewport at a readable zoom level. */
    fitsReadably: (part: Box) => scaleOf(part) >= READABLE,
    zoom: (direction: 1 | -1) => glide(zoomed(ZOOM_STEP ** direction, centre())),
    pan: (right: number, down: number) => glide(moved(box.width * right, box.height * down)),
    whole: () => glide(whole),
    /** Zooms the diagram so that the given area, plus a margin, fills the viewport. */
    fit: ({ x, y, width, height }: Box) => {
      const viewWidth = Math.max(width * 1.15, whole.width / 4);
      const viewHeight = Math.max(height * 1.15, whole.height / 6);
      glide({
        x: x + width / 2 - viewWidth / 2,
        y: y + height / 2 - viewHeight / 2,
        width: viewWidth,
        height: viewHeight,
      });
    },
    reveal,
  };
}
