// @ts-check
// Views return plain trees, and `render` makes the document equal to them. It keeps the elements
// that stay, and the keyboard's place with them. Text only ever becomes a text node.

/**
 * @typedef {Record<string, string | number | boolean | undefined>} Attributes
 * @typedef {{tag: string, attributes: Attributes, children: Tree[]}} Branch
 * @typedef {Branch | string} Tree
 * @typedef {Tree | false | undefined} Part
 */

const svg_space = "http://www.w3.org/2000/svg";

/**
 * "p.note.small" is a paragraph of two classes. A part that is left out keeps its place, as an
 * empty text, so that the parts after it keep their elements.
 * @param {string} name
 * @param {Attributes} attributes
 * @param {...(Part | Part[])} children
 * @returns {Branch}
 */
export function h(name, attributes = {}, ...children) {
    const [tag, ...classes] = name.split(".");
    const all = [...classes, attributes.class].filter(Boolean).join(" ");
    return {
        tag,
        attributes: { ...attributes, class: all || undefined },
        children: children.flat().map((part) => part || ""),
    };
}

/**
 * @param {Element} parent
 * @param {Part[]} parts
 */
export function render(parent, parts) {
    parts.forEach((part, index) => {
        const old = parent.childNodes[index];
        const node = renewed(parent, old, part || "");
        if (!old) parent.append(node);
        else if (node !== old) old.replaceWith(node);
    });
    while (parent.childNodes.length > parts.length) parent.lastChild?.remove();
}

/**
 * @param {Element} parent
 * @param {ChildNode | undefined} old
 * @param {Tree} tree
 */
function renewed(parent, old, tree) {
    if (typeof tree === "string") {
        if (!(old instanceof Text)) return new Text(tree);
        if (old.data !== tree) old.data = tree;
        return old;
    }
    const space = tree.tag === "svg" ? svg_space : parent.namespaceURI;
    const is_same = old instanceof Element && old.localName === tree.tag;
    const element = is_same ? old : document.createElementNS(space, tree.tag);
    for (const name of element.getAttributeNames())
        if (!(name in tree.attributes)) element.removeAttribute(name);
    for (const [name, value] of Object.entries(tree.attributes)) {
        if (value === undefined || value === false) element.removeAttribute(name);
        else if (element.getAttribute(name) !== `${value}`) element.setAttribute(name, `${value}`);
    }
    // Once the user has moved a slider, it no longer follows its attribute.
    if (element instanceof HTMLInputElement && element.type === "range")
        element.value = `${tree.attributes.value}`;
    render(element, tree.children);
    return element;
}

/**
 * The attribute by which main.js learns what a click or a key on an element asks for.
 * @param {string} action
 * @param {...unknown} values
 */
export const does = (action, ...values) => ({ "data-does": JSON.stringify([action, ...values]) });
