// Navigation between pages. main.js listens for popstate and opens the page, so no page has to import it.

/** Opens another page without reloading the document. */
export function go(address) {
    history.pushState(null, '', address);
    dispatchEvent(new PopStateEvent('popstate'));
}
