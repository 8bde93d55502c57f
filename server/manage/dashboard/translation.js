// Keeps the browser's translation when a place is drawn anew.
//
// Chromium replaces each text node by <font> elements, and may reorder a sentence. Firefox changes
// the text nodes. Either needs a moment for new text, so the page would flash in English. The new
// elements are needed for their listeners, so those with unchanged words take over the old nodes.

/**
 * The words and the child elements that an element was drawn with.
 * @type {WeakMap<Element, {words: string, children: Node[]}>}
 */
const originals = new WeakMap();

/** @param {Element} element */
const wordsOf = (element) => JSON.stringify([element.localName,
  ...[...element.childNodes].map((node) => (node instanceof Text ? node.data : [node.nodeName]))]);

/** @param {Element} element */
const isProse = (element) => element instanceof HTMLElement && element.translate
  && [...element.childNodes].some((node) => node instanceof Text);

/** @param {Element} element */
const isTranslated = (element) =>
  originals.has(element) && originals.get(element).words !== wordsOf(element);

/** @param {Element} place */
const within = (place) => [place, ...place.querySelectorAll(":not(font, svg *)")];

/**
 * Lists the translated elements of a place, by their original words.
 * @param {Element} place
 */
function translatedIn(place) {
  /** @type {Map<string, {element: Element, nodes: Node[], children: Node[]}[]>} */
  const found = new Map();
  for (const element of within(place).filter(isTranslated)) {
    const { words, children } = originals.get(element);
    if (children.every((c) => c.parentNode === element)) {
      found.set(words, found.get(words) ?? []);
      found.get(words).push({ element, nodes: [...element.childNodes], children });
    }
  }
  return found;
}

/** @type {(nodes: Node[], from: Node[], to: Node[]) => Node[]} */
const exchanged = (nodes, from, to) => nodes.map((node) => to[from.indexOf(node)] ?? node);

/**
 * Like replaceChildren(). Text that was drawn by this must be changed only by this.
 * @param {Element} place
 * @param {(string | Node)[]} content
 */
export function replaceKeepingTranslation(place, content) {
  const translated = translatedIn(place);
  originals.delete(place);
  place.replaceChildren(...content);
  for (const element of within(place).filter((e) => isProse(e) && !isTranslated(e))) {
    const [words, nodes, children] =
      [wordsOf(element), [...element.childNodes], [...element.children]];
    const old = translated.get(words)?.shift();
    originals.set(element, { words, children });
    if (old && (old.element === place || !place.contains(old.element))) {
      element.replaceChildren(...exchanged(old.nodes, old.children, children));
      if (old.element !== place) { // a page may keep it, and show it again
        old.element.replaceChildren(...exchanged(nodes, children, old.children));
      }
    }
  }
}
