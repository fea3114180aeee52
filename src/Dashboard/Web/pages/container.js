// A container that belongs to no service.
import { get, post, remove } from '../lib/api.js';
import { followed } from '../lib/events.js';
import { outputLog } from '../lib/logsources.js';
import { go } from '../lib/navigation.js';
import { mayAdminister } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { capitalized } from '../lib/words.js';
import { inside } from '../parts/container.js';
import { act, ask } from '../parts/dialog.js';
import { button, dotted, errorNote, head } from '../parts/layout.js';
import { time } from '../parts/time.js';

export const title = view => view.params.id;

const parents = [['Containers', '/containers']];

export function open(view) {
    const { id } = view.params;
    const path = `/containers/${encodeURIComponent(id)}`;
    let container = null;
    followed(view, ['container'], async () => {
        container = await get(`${path}/json`, { signal: view.signal }).catch(failure => {
            if (failure.status === 404)
                container = null;
            throw failure;
        });
    });
    const parts = inside(view, id, outputLog(`${path}/logs`, id));
    view.show(() => {
        if (!container)
            return view.problem ? [head({ parents, title: id }), errorNote(view.problem)] : h('p.empty', 'Loading…');
        const { State: state } = container;
        const isRunning = state.Running && !state.Paused;
        const control = (label, verb, outcome) =>
            button(label, () => act(`${id} has ${outcome}`, `orch ${quote(verb)} ${quote(id)}`, () => post(`${path}/${verb}`)));
        return [
            head({
                parents, title: id, state: {
                    word: capitalized(state.Status), tone: state.Running ? 'runs' : state.ExitCode ? 'fails' : 'ended',
                },
                about: dotted(time(state.Running ? state.StartedAt : state.FinishedAt), container.Config.Image),
                actions: !mayAdminister() ? [] : [
                    state.Running ? [control('Stop', 'stop', 'stopped'), control('Restart', 'restart', 'restarted')]
                        : control('Start', 'start', 'started'),
                    button('Remove', () => removeContainer(id, path, state.Running), 'risky'),
                ],
            }),
            state.Error && h('p.problem', state.Error),
            !state.Running && state.ExitCode > 0
                && h('p.problem', `The container exited with code ${state.ExitCode}${state.OOMKilled ? ': out of memory (OOM)' : ''}.`),
            errorNote(view.problem),
            parts({ isRunning, mayEnter: mayAdminister() }),
        ];
    });
}

const removeContainer = (id, path, isRunning) => ask({
    title: `Remove ${id}?`, text: 'The container’s files and logs are deleted. Named volumes are kept.', action: 'Remove', name: id,
    same: `orch rm ${isRunning ? '-f ' : ''}${quote(id)}`, done: `${id} was removed`,
    run: async () => {
        await remove(path, { query: { force: isRunning ? 1 : 0 } });
        go('/containers');
    },
});
