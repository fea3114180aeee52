// The pages that the menu and the search offer to the user.
import { mayAdminister, mayReadCluster } from './session.js';

/** A page's address and icon are its name in lower case. */
const groups = [
    ['', ['Overview', 'Changes']],
    ['Applications', ['Stacks', 'Services', 'Routes', 'Builds', 'Secrets', 'Configs']],
    ['Infrastructure', ['Nodes', 'Volumes', 'Networks', 'Images', 'Containers', 'Users']],
];

const rights = { Changes: mayReadCluster, Builds: mayReadCluster, Images: mayReadCluster, Users: mayAdminister };

export const isOffered = name => rights[name]?.() ?? true;

/** [[group, names]] */
export const menu = () => groups.map(([group, names]) => [group, names.filter(isOffered)]);

export const menuPath = name => name === 'Overview' ? '/' : `/${name.toLowerCase()}`;
