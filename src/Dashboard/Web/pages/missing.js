// The page for an address that no page has.
import { head } from '../parts/layout.js';

export const title = 'Page not found';

export const open = view =>
    view.show(() => head({ parents: [['Overview', '/']], title, about: `The dashboard has no page ${view.path}.` }));
