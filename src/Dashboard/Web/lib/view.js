// Draws pages. A page says how it should look now, with h(), and draw() changes the document where it differs. What stays the same keeps
// its focus, its selection and its place. Strings always become text: nothing here reads HTML. Passwords in them are hidden.
import { mask } from './masking.js';

/**
 * Describes an element: h('a.quiet', { href: '/nodes' }, 'Nodes'). Children are strings, numbers, elements, or lists of them; null and
 * false are left out.
 *
 * Attributes are set by their names. These have a meaning of their own:
 *   key      tells siblings apart when they move
 *   same     a value or a list of values: while they are the same objects as before, the element is not looked at again. Its children may
 *            then be a function, which is called only when they are needed (for long lists)
 *   style    an object of CSS properties
 *   onclick  and the like: a function
 *   own      called with the new element, which it fills itself; returns a function that is called when the element goes
 *   met      the same for an element that is drawn here
 */
export function h(name, attributes, ...children) {
    if (attributes === null || typeof attributes !== 'object' || Array.isArray(attributes) || 'element' in attributes) {
        if (attributes !== undefined)
            children.unshift(attributes);
        attributes = {};
    }
    const [tag, ...classes] = name.split('.');
    const { key, same, own, met, ...rest } = attributes;
    if (classes.length > 0)
        rest.class = [...classes, rest.class].filter(Boolean).join(' ');
    const late = typeof children[0] === 'function' ? children[0] : null;
    return { name: tag || 'div', key, same, own, met, late, attributes: rest, children: late ? null : flat(children), element: null };
}

/** A text with its passwords, for a user who has asked to see them. */
export const unmasked = text => ({ name: '', text, element: null });

/** Makes an element of the document look as described. */
export function draw(place, ...wanted) {
    place.drawn = change(place, place.drawn ?? [], flat(wanted));
}

const drawings = new Set(['svg', 'path']);

function flat(children, into = []) {
    for (const child of children) {
        if (Array.isArray(child))
            flat(child, into);
        else if (child !== null && child !== undefined && child !== false && child !== true && child !== '')
            into.push(typeof child === 'object' ? child : unmasked(mask(String(child))));
    }
    return into;
}

function change(place, before, wanted) {
    const keyed = new Map();
    const others = [];
    const keys = new Set(wanted.map(one => one.key));
    for (const old of before) {
        if (old.key === undefined)
            others.push(old);
        else if (keys.has(old.key) && !keyed.has(old.key))
            keyed.set(old.key, old);
        else
            remove(old); // first, or every element after it would be moved, and lose its selection
    }
    let other = 0;
    let next = place.firstChild;
    const drawn = [];
    for (const one of wanted) {
        let old = one.key === undefined ? others[other] : keyed.get(one.key);
        if (old && old.name === one.name && !old.own === !one.own)
            one.key === undefined ? other++ : keyed.delete(one.key);
        else
            old = null;
        const now = old ? adapt(old, one) : make(one);
        if (now.element === next)
            next = next.nextSibling;
        else
            place.insertBefore(now.element, next);
        drawn.push(now);
    }
    for (const old of [...keyed.values(), ...others.slice(other)])
        remove(old);
    return drawn;
}

function make(one) {
    if (one.name === '') {
        one.element = document.createTextNode(one.text);
        return one;
    }
    one.element = drawings.has(one.name)
        ? document.createElementNS('http://www.w3.org/2000/svg', one.name) : document.createElement(one.name);
    set(one.element, {}, one.attributes);
    if (one.own)
        one.end = one.own(one.element);
    else
        one.children = change(one.element, [], childrenOf(one));
    if (one.met)
        one.end = one.met(one.element);
    return one;
}

function adapt(old, one) {
    if (one.name === '') {
        if (old.text !== one.text)
            old.element.data = old.text = one.text;
        return old;
    }
    if (one.same !== undefined && isSame(one.same, old.same))
        return old;
    set(old.element, old.attributes, one.attributes);
    if (!one.own)
        old.children = change(old.element, old.children, childrenOf(one));
    old.attributes = one.attributes;
    old.same = one.same;
    return old;
}

const childrenOf = one => one.late ? flat([one.late()]) : one.children;

const isSame = (a, b) => a === b || (Array.isArray(a) && Array.isArray(b) && a.length === b.length && a.every((one, i) => one === b[i]));

function remove(old) {
    end(old);
    old.element.remove();
}

function end(old) {
    old.end?.();
    for (const child of old.children ?? [])
        if (child.name !== '')
            end(child);
}

function set(element, before, now) {
    for (const name in before)
        if (!(name in now))
            setOne(element, name, name === 'style' ? {} : null, before[name]);
    for (const name in now)
        if (now[name] !== before[name] || name === 'value' || name === 'checked')
            setOne(element, name, now[name], before[name]);
}

function setOne(element, name, value, before) {
    if (name === 'style') {
        for (const property of Object.keys({ ...before, ...value }))
            element.style.setProperty(property, value?.[property] ?? '');
    } else if (name.startsWith('on')) {
        element[name] = value;
    } else if (name === 'defaultValue') {
        element.defaultValue = value; // what a field begins with: the user's text stays
    } else if (name === 'value' || name === 'checked') {
        if (element[name] !== value)
            element[name] = value;
    } else if (value === null || value === undefined || value === false || (name === 'href' && !/^(\/|https?:|#)/.test(value))) {
        element.removeAttribute(name); // an address such as javascript:… is no link
    } else {
        element.setAttribute(name, value === true ? '' : name === 'title' || name === 'aria-label' ? mask(value) : value);
    }
}
