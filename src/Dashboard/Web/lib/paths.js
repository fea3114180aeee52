// The addresses of the pages of objects.

const at = kind => (name, tab) => `/${kind}/${encodeURIComponent(name)}${tab ? `?show=${tab}` : ''}`;

export const servicePath = at('services');
export const stackPath = at('stacks');
export const taskPath = at('tasks');
export const nodePath = at('nodes');
export const routePath = at('routes');
export const volumePath = at('volumes');

/** The route of the API for a stack's stored variables and its pasted file. */
export const envPath = stack => `/orch/stacks/${encodeURIComponent(stack)}/env`;
