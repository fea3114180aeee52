// The page that asks for a token or the password. The server responds with a cookie, and then shows the page that the user asked for.
const problem = document.querySelector('#problem');

document.querySelector('form').addEventListener('submit', async event => {
    event.preventDefault();
    problem.textContent = '';
    try {
        const answer = await fetch('/login', { method: 'POST', body: document.querySelector('#password').value });
        if (answer.ok)
            location.reload();
        else
            problem.textContent = (await answer.json()).message;
    } catch {
        problem.textContent = 'The dashboard is not responding.';
    }
});
