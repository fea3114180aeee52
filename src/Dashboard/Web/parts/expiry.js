// The deadlines of previews.
import { get } from '../lib/api.js';
import { poll } from '../lib/poll.js';
import { due } from './time.js';

/** Polls the stacks while the page is open. Returns a function from a stack's name to its summary, if it is a preview. */
export function followPreviews(view) {
    const summaries = poll(() => get('/orch/stacks', { signal: view.signal }), { every: 10_000, signal: view.signal });
    return name => summaries.value?.find(stack => stack.Name === name && stack.ExpireAfter);
}

export function expiry(preview) {
    if (!preview)
        return null;
    if (preview.Removal)
        return 'preview, being removed';
    return preview.ExpiresAt ? ['preview, expires ', due(preview.ExpiresAt)] : 'preview, expiry suspended';
}
