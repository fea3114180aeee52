// Line icons on a grid of 24 by 24. They only decorate: a text always says the same.
import { h } from '../lib/view.js';

const ring = 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18';

const paths = {
    overview: 'M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z',
    stacks: 'm12 4 9 4.5-9 4.5-9-4.5zM3 12.5l9 4.5 9-4.5M3 16.5l9 4.5 9-4.5',
    services: 'm12 3 8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9',
    routes: `${ring}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
    builds: 'M6 3v12M6 15a3 3 0 1 0 0 6 3 3 0 0 0 0-6M18 3a3 3 0 1 0 0 6 3 3 0 0 0 0-6M18 9c0 5-4 6-9 8',
    changes: `${ring}M12 7v5l3 3`,
    nodes: 'M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01',
    volumes: 'M5 6c0-4 14-4 14 0s-14 4-14 0v12c0 4 14 4 14 0V6M5 12c0 4 14 4 14 0',
    networks: 'M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM12 9v3M6 15v-3h12v3',
    images: `${ring}M12 10a2 2 0 1 0 0 4 2 2 0 0 0 0-4`,
    containers: 'M3 6h18v12H3zM8 10v4M12 10v4M16 10v4',
    secrets: 'M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4',
    configs: 'M6 3h8l5 5v13H6zM14 3v5h5M10 13h5M10 17h5',
    users: 'M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8M4 21c0-8 16-8 16 0',
    quorum: 'm12 3 8 3v6c0 4-3 7-8 9-5-2-8-5-8-9V6zM9 12l2 2 4-4',
    backups: 'M3 4h18v5H3zM5 9v11h14V9M10 13h4',
    search: 'M11 4a7 7 0 1 0 0 14 7 7 0 0 0 0-14M16 16l5 5',
    external: 'M8 16l9-9M9 7h8v8',
    well: 'm6 12.5 4 4 8-9',
    critical: 'M8 3h8l5 5v8l-5 5H8l-5-5V8zM12 8v5M12 16.5h.01',
    warning: 'm12 3 10 17H2zM12 10v4M12 17h.01',
    notice: `${ring}M12 11v5M12 8h.01`,
};

export const icon = name => h('svg.icon', { viewBox: '0 0 24 24', 'aria-hidden': 'true' }, h('path', { d: paths[name] }));
