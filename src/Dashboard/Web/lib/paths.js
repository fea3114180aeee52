// The addresses of the pages of objects.

const at = kind => (name, tab) => `/${kind}/${encodeURIComponent(name)}${tab ? `?show=${tab}` : ''}`;

export const servicePath = at('services');
export const stackPath = at('stacks');
export const taskPath = at('tasks');
export const nodePath = at('nodes');
export const routePath = at('routes');
export const volumePath = at('volumes');
