// A container that somebody started, not a service.
import { get, post, remove } from '../lib/api.js';
import { followed } from '../lib/events.js';
import { go } from '../lib/navigation.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { time } from '../lib/words.js';
import { inside } from '../parts/container.js';
import { act, ask } from '../parts/dialog.js';

export const title = view => view.params.id;

export function open(view) {
    const { id } = view.params;
    const path = `/containers/${encodeURIComponent(id)}`;
    let container = null;
    followed(view, ['container'], async () => container = await get(`${path}/json`, { signal: view.signal }));
    const parts = inside(view, id);
    view.show(() => {
        if (!container)
            return view.problem ? [h('h1', id), h('p.problem', { role: 'alert' }, view.problem)] : h('p.empty', 'Asking the node…');
        const { State: state } = container;
        const isRunning = state.Running && !state.Paused;
        return [
            h('header.head',
                h('div', h('h1', id), h('p', h('span.tag', { class: state.Running ? 'runs' : state.ExitCode ? 'fails' : '' }, state.Status), ' ',
                    time(state.Running ? state.StartedAt : state.FinishedAt), ` · ${container.Config.Image}`)),
                !session.readOnly && h('div.actions',
                    state.Running
                        ? [h('button', { onclick: () => act(`${id} has stopped`, `orch stop ${quote(id)}`, () => post(`${path}/stop`)) }, 'Stop'),
                            h('button', { onclick: () => act(`${id} has started again`, `orch restart ${quote(id)}`, () => post(`${path}/restart`)) }, 'Restart')]
                        : h('button', { onclick: () => act(`${id} has started`, `orch start ${quote(id)}`, () => post(`${path}/start`)) }, 'Start'),
                    h('button', { onclick: () => removeContainer(id, path, state.Running) }, 'Remove'))),
            state.Error && h('p.problem', state.Error),
            !state.Running && state.ExitCode > 0 && h('p.problem', `Its program ended with exit code ${state.ExitCode}${state.OOMKilled ? ': out of memory' : ''}.`),
            view.problem && h('p.problem', { role: 'alert' }, view.problem),
            parts({ isRunning }),
        ];
    });
}

const removeContainer = (id, path, isRunning) => ask({
    title: `Remove ${id}?`, text: 'Its files and its log go with it. Named volumes stay.', action: 'Remove', name: id,
    same: `orch rm ${isRunning ? '-f ' : ''}${quote(id)}`, done: `${id} is removed`,
    run: async () => {
        await remove(path, { query: { force: isRunning ? 1 : 0 } });
        go('/containers');
    },
});
