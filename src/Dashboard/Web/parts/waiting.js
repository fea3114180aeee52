// What a page shows before the manager has told anything.
import { live } from '../lib/live.js';
import { h } from '../lib/view.js';

/** Null once the cluster is known. A daemon that is no manager still has containers. */
export const waiting = () => live.isKnown ? null
    : live.state === 'connecting' ? h('p.empty', 'Loading…')
    : [h('header.head', h('h1', 'No cluster to show')), live.status === 503 && h('p', live.problem), live.status === 503 && h('p',
        h('a', { href: '/containers' }, 'Show the containers of this node'))];
