// The settings of "orch dashboard", and what the user may do now. The daemon reports both, and the pages only hide what it would refuse.
import { get, open } from './api.js';
import { changed } from './live.js';
import { poll, refreshPolls } from './poll.js';
import { stackOf } from './stacks.js';

const interval = 5_000;

/** Nothing is offered before the role is known. `permissions` are the names of the enum `Permission`. */
export const session = { daemon: '', release: '', readOnly: false, hasLogin: false, user: '', role: null, stacks: [], permissions: [] };

const has = permission => session.permissions.includes(permission);

/** A text that changes when an admin gives the user another role or other stacks. */
export const describeRights = () => JSON.stringify([session.role, session.stacks]);

async function read() {
    const own = await (await open('GET', '/own/session')).json();
    const before = session.role && describeRights();
    Object.assign(session, {
        daemon: own.Daemon, release: own.Release, readOnly: own.ReadOnly, hasLogin: own.HasLogin, user: own.User, role: own.Role,
        stacks: own.Stacks, permissions: own.Permissions, draftKey: own.DraftKey,
    });
    if (before && before !== describeRights())
        refreshPolls();
    changed();
}

/** Resolves after the first attempt, and follows the user's rights from then on. */
export const loadSession = () => new Promise(resolve => poll(() => read().finally(resolve), { every: interval }));

export async function logOut() {
    await open('POST', '/logout');
    location.assign('/');
}

/** What spans all stacks: the audit trail, the nodes' disks and usage, and the requests of routes. */
export const mayReadCluster = () => has('ReadCluster');

/** The daemon hides confidential values, such as the data of configs. */
export const isRedacted = () => session.readOnly || session.role === 'viewer';

/** Nodes, hosts' containers, images and all that belongs to no stack. */
export const mayAdminister = () => !session.readOnly && has('Admin');

export const mayDeployAny = () => !session.readOnly && has('Deploy');

const isDeployer = () => mayDeployAny() && !mayAdminister();

/** The objects that a deployer may change, as src/Shared/Model/Users/UserScope.cs describes them. */
const scope = poll(() => get('/orch/whoami/scope'), { every: interval, isWanted: isDeployer });

const scopeHas = (list, item) => isDeployer() && Boolean(scope.value?.[list]?.includes(item));

/** The stacks of a deployer. */
export const ownStacks = () => isDeployer() ? scope.value?.Stacks ?? session.stacks : [];

/** The objects of a stack. */
export const mayDeploy = stack => mayAdminister() || ownStacks().includes(stack);

export const mayRemove = service => mayDeploy(stackOf(service?.Spec.Labels));

/** Updates a service, and enters its containers. */
export const mayChange = service => mayRemove(service) && !scopeHas('RestrictedServices', service?.ID);

/** Replaces a secret or a config. */
export const mayReplace = payload => mayDeploy(stackOf(payload.Spec.Labels)) && !scopeHas('RestrictedSecrets', payload.ID);

/** Backs a volume up, lists its snapshots, and restores it. */
export const mayChangeVolume = name => mayAdminister() || scopeHas('Volumes', name);
