// The settings of "orch dashboard", and what the user may do. The pages only hide what the daemon would refuse.
import { get, open } from './api.js';
import { changed } from './live.js';
import { poll } from './poll.js';
import { stackOf } from './stacks.js';

/** Nothing is offered before the role is known. */
export const session = { daemon: '', release: '', readOnly: false, hasLogin: false, user: '', role: null, stacks: [] };

const isPattern = own => own.endsWith('*');

/** A stack that matches a deployer's pattern may be one that it only views. Only the cluster knows that. */
let summaries;

export async function loadSession() {
    const own = await (await open('GET', '/own/session')).json();
    Object.assign(session, {
        daemon: own.Daemon, release: own.Release, readOnly: own.ReadOnly, hasLogin: own.HasLogin, user: own.User, role: own.Role ?? 'admin',
        stacks: own.Stacks ?? [],
    });
    if (session.stacks.some(isPattern))
        summaries ??= poll(() => get('/orch/stacks'), { every: 10_000 });
    changed();
}

export async function logOut() {
    await open('POST', '/logout');
    location.assign('/');
}

/** What spans all stacks: the audit trail, the nodes' disks and usage, and the requests of routes. */
export const mayReadCluster = () => session.role === 'admin' || session.role === 'viewer';

/** The daemon hides confidential values, such as the data of configs. */
export const isRedacted = () => session.readOnly || session.role === 'viewer';

/** Nodes, hosts' containers, images and all that belongs to no stack. */
export const mayAdminister = () => !session.readOnly && session.role === 'admin';

const isViewOnly = stack => summaries?.value?.some(one => one.Name === stack && one.IsViewOnly);

const hasStack = stack =>
    session.stacks.some(own => isPattern(own) ? stack?.startsWith(own.slice(0, -1)) && !isViewOnly(stack) : own === stack);

/** The objects of a stack. */
export const mayDeploy = stack => mayAdminister() || (!session.readOnly && session.role === 'deployer' && hasStack(stack));

export const mayDeployAny = () => !session.readOnly && (session.role === 'admin' || session.role === 'deployer');

export const mayChange = service => mayDeploy(stackOf(service?.Spec.Labels));
