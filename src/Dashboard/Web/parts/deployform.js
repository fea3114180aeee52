// The steps that a pasted file and a branch share: the options, the preview, and the confirmed deploy. Only the deploy stores anything.
import { consenting, needsForce, questionsOf, withoutForce } from '../lib/consent.js';
import { forForm, pruneLabel } from '../lib/flags.js';
import { stacks } from '../lib/stacks.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { command } from './command.js';
import { ask } from './dialog.js';
import { lossList } from './difference.js';
import { done, warned } from './message.js';
import { askFor, entriesOf, variableFields } from './newvariables.js';
import { changesOf, missingOf, planOf, planView, warningsOf } from './plan.js';

/**
 * Returns { onsubmit, problem, option, draw }. `draft` has the inputs: `name`, `variables`, `prune`, and those of the source. `source` has:
 *
 *   isNew    the form has a field for the stack's name
 *   action   the label of the button that deploys
 *   edit     edit(values) changes the draft
 *   inputs   returns the source's own inputs. A preview counts only for those that it was made from.
 *   prepare  optional; completes the draft before a preview
 *   preview  preview(options) resolves to { dryRun, stored }, and whatever `deploy` needs
 *   deploy   deploy(preview, options, consent) makes the change. `consent` is a function of consenting().
 *   command  command(options) is the equivalent command
 *   note     note(preview) returns a change that is not in the plan, as a sentence
 *   locate   locate(problem) draws the place of a problem; null if it has none
 */
export function deployForm(view, draft, source) {
    const form = { view, draft, source, isBusy: false, problem: null, preview: null, force: false, choices: new Map() };
    return {
        onsubmit: event => {
            event.preventDefault();
            work(form, () => preview(form));
        },
        problem: () => form.problem,
        option: (name, text) => checkbox(text, draft[name], isChecked => source.edit({ [name]: isChecked })),
        draw: (fields, note) => draw(form, fields, note),
    };
}

const checkbox = (text, checked, set) => h('label.option', { key: text },
    h('input', { type: 'checkbox', checked: Boolean(checked), onchange: event => set(event.target.checked) }), text);

function set(form, values) {
    Object.assign(form, values);
    form.view.refresh();
}

/** The page is drawn a frame later, so a second click can come before the button is disabled. */
async function work(form, run) {
    if (form.isBusy)
        return;
    set(form, { isBusy: true, problem: null });
    try {
        await run();
        set(form, { isBusy: false });
    } catch (failure) {
        set(form, { isBusy: false, problem: failure, preview: null, mayForce: form.mayForce || needsForce(failure) });
    }
}

const optionsOf = ({ draft, force, choices }) => ({
    variables: entriesOf(draft.variables), prune: Boolean(draft.prune), force,
    chosen: [...choices].filter(([, choice]) => choice.isChosen).map(([code]) => code),
});

const inputsOf = form => JSON.stringify([form.draft.name, form.source.inputs(), optionsOf(form)]);

const currentPreview = form => form.preview?.inputs === inputsOf(form) ? form.preview : null;

async function preview(form) {
    const { draft: { name, variables }, choices } = form;
    await form.source.prepare?.();
    const inputs = inputsOf(form);
    const found = await form.source.preview(optionsOf(form));
    askFor(variables, [...new Set([...variables.asked, ...missingOf(found.dryRun)])]);
    for (const question of (found.dryRun.Questions ?? []).filter(one => one.Choice))
        choices.set(question.Code, { label: question.Choice, text: question.Text, isChosen: false });
    form.preview = { ...found, name, inputs };
}

function draw(form, fields, note) {
    const { draft, source } = form;
    const [shown, services] = [currentPreview(form), source.isNew && stacks().get(draft.name)];
    const mayDeploy = shown && missingOf(shown.dryRun).length === 0 && (changesOf(shown.dryRun).length > 0 || source.note(shown));
    const names = services && services.map(service => service.Spec.Name).join(', ');
    return [
        services && h('p.away', { key: 'exists' }, `The stack ${draft.name} exists, with ${names}. This deploy would change it.`),
        variableFields(draft.variables, draft.name, () => source.edit({})),
        fields,
        checkbox(pruneLabel, draft.prune, prune => source.edit({ prune })),
        [...form.choices.values()].map(choice => [
            checkbox(choice.label, choice.isChosen, isChosen => choose(form, choice, isChosen)),
            h('p.note', forForm(choice.text)),
        ]),
        form.mayForce && checkbox('Override the protection', form.force, force => set(form, { force })),
        h('div.actions', { key: 'actions' },
            h('button', { class: mayDeploy ? null : 'main', disabled: form.isBusy }, form.isBusy ? 'Working…' : 'Preview changes'),
            mayDeploy && h('button.main', { type: 'button', disabled: form.isBusy, onclick: () => deploy(form, shown) }, source.action)),
        form.problem && problemView(form),
        shown ? planView(shown, source.note(shown) && h('p.note', source.note(shown)), mayDeploy && command(commandOf(form))) : note,
    ];
}

function choose(form, choice, isChosen) {
    choice.isChosen = isChosen;
    form.view.refresh();
}

const commandOf = form => form.source.command(optionsOf(form));

function problemView({ problem, source }) {
    const { message, problems = [] } = needsForce(problem)
        ? withoutForce(problem, 'To make this change anyway, choose “Override the protection” and preview again.') : problem;
    const isRepeated = problems.some(one => message.includes(one.Message));
    return h('div.problem', { key: 'problem', role: 'alert' }, !isRepeated && message.split('\n').map(line => h('p', forForm(line))),
        problems.length > 0 && h('ul', problems.map(one =>
            h('li', one.Where && [source.locate?.(one) ?? one.Where, ': '], forForm(one.Message)))));
}

/** A change that takes something away is confirmed with a name. */
function deploy(form, shown) {
    const { name, dryRun } = shown;
    const [options, same, plan, message] = [optionsOf(form), commandOf(form), planOf(dryRun), `${name} is being deployed`];
    const consent = consenting(plan);
    const run = async () => {
        try {
            const reply = await form.source.deploy(shown, options, consent);
            const further = warningsOf(reply).filter(text => !warningsOf(dryRun).includes(text));
            if (further.length > 0)
                warned(`The deploy of ${name} has ${count(further.length, 'warning')}`, further);
            set(form, { force: false, mayForce: false, choices: new Map() });
        } finally {
            set(form, { preview: null });
        }
    };
    const removed = changesOf(dryRun).filter(change => change.Action === 'removed');
    const replaced = changesOf(dryRun).filter(change => change.Kind === 'variable' && change.Action === 'updated');
    const effects = [
        form.source.isNew && stacks().has(name) && `This changes the running stack ${name}.`,
        removed.length > 0 && `This removes ${removed.map(change => `${change.Kind} ${change.Name}`).join(', ')}.`,
        replaced.length > 0
            && `This replaces the stored value of ${replaced.map(change => change.Name).join(', ')}, even if a task then fails.`,
        options.force && 'This overrides the protection.',
    ].filter(Boolean);
    if (effects.length + questionsOf(plan).length === 0)
        return work(form, () => run().then(() => done(message, same)));
    return ask({
        title: removed.length > 0 ? `Deploy ${name} and remove ${count(removed.length, 'object')}?` : `Deploy ${name}?`,
        action: removed.length > 0 ? 'Deploy and remove' : 'Deploy', name: removed.length === 1 ? removed[0].Name : name,
        text: effects.join(' '), fields: () => lossList(plan), same, run, done: message,
    });
}
