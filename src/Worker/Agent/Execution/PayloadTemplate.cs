using System.Text;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>The values that a template can refer to besides its task. Each function returns null for an unknown name.</summary>
internal sealed record TemplateSources(Func<string, string?> Environment, Func<string, string?> Secret, Func<string, string?> Config);

/// <summary>
/// Secrets and configs with the template driver <c>golang</c> (swarmkit, template/context.go): <c>{{ .Service.Name }}</c> and the other
/// placeholders, <c>env</c>, <c>secret</c>, <c>config</c>, comments, and <c>{{- -}}</c>. Go's other template features are refused with an
/// error that names them.
/// </summary>
internal static class PayloadTemplate
{
    private static readonly string[] Control = ["if", "else", "end", "range", "with", "define", "template", "block", "break", "continue"];

    /// <exception cref="TemplateFailedException">The template is invalid or refers to something that does not exist; the message is a
    /// sentence.</exception>
    internal static string Expand(string text, TaskTemplate task, TemplateSources sources)
    {
        var result = new StringBuilder(text.Length);
        var (at, line) = (0, 1);
        while (text.IndexOf("{{", at, StringComparison.Ordinal) is var open and >= 0)
        {
            line += text.AsSpan(at..open).Count('\n');
            var (inner, next) = Action(text, open, line);
            var (trimBefore, trimAfter) = (inner.StartsWith("- ", StringComparison.Ordinal),
                inner.EndsWith(" -", StringComparison.Ordinal));
            var before = text[at..open];
            result.Append(task.Count(trimBefore ? before.TrimEnd() : before));
            var action = inner[(trimBefore ? 1 : 0)..^(trimAfter ? 1 : 0)].Trim();
            if (!action.StartsWith("/*", StringComparison.Ordinal))
                result.Append(task.Count(Value(action, line, task, sources)));
            at = next;
            if (trimAfter)
            {
                while (at < text.Length && char.IsWhiteSpace(text[at]))
                    at++;
            }

            line += text.AsSpan(open..at).Count('\n');
        }

        return result.Append(task.Count(text[at..])).ToString();
    }

    /// <summary>Returns the text between the braces and the position after them. Closing braces inside quotes do not count.</summary>
    private static (string Inner, int Next) Action(string text, int open, int line)
    {
        var quote = '\0';
        for (var i = open + 2; i < text.Length; i++)
        {
            var c = text[i];
            if (quote != '\0')
            {
                if (c == '\\' && quote == '"')
                    i++;
                else if (c == quote)
                    quote = '\0';
            }
            else if (c is '"' or '`')
            {
                quote = c;
            }
            else if (c == '}' && i + 1 < text.Length && text[i + 1] == '}')
            {
                return (text[(open + 2)..i], i + 2);
            }
        }

        throw new TemplateFailedException($"line {line}: '{{{{' is not closed");
    }

    private static string Value(string action, int line, TaskTemplate task, TemplateSources sources)
    {
        var words = Words(action, line);
        if (words is [{ Quoted: true, Text: var literal }])
            return literal;
        if (words is [{ Quoted: false, Text: "env" or "secret" or "config" } function, { Quoted: true, Text: var name }])
        {
            return function.Text switch
            {
                "env" => sources.Environment(name) ?? "",
                "secret" => sources.Secret(name) ?? throw Missing("secret", name, line),
                _ => sources.Config(name) ?? throw Missing("config", name, line),
            };
        }

        if (words.Count > 0 && words[0] is { Quoted: false, Text: "env" or "secret" or "config" } incomplete)
            throw new TemplateFailedException(
                $"line {line}: {incomplete.Text} takes one name in quotes, as in {{{{ {incomplete.Text} \"NAME\" }}}}");
        var placeholder = string.Join(' ', words.Select(w => w.Quoted ? $"\"{w.Text}\"" : w.Text));
        if (task.Value(placeholder) is { } value)
            return value;
        var first = words is [{ Quoted: false } one, ..] ? one.Text : action;
        if (Control.Contains(first) || words.Any(w => w is { Quoted: false, Text: "|" }))
            throw new TemplateFailedException(
                $"line {line}: '{action}' is not supported in templates of secrets and configs; use placeholders, env, secret and config");
        throw new TemplateFailedException(first.StartsWith('.')
            ? $"line {line}: '{action}' is not a known placeholder"
            : $"line {line}: function \"{first}\" not defined");
    }

    private static List<(string Text, bool Quoted)> Words(string action, int line)
    {
        var words = new List<(string, bool)>();
        for (var i = 0; i < action.Length;)
        {
            if (char.IsWhiteSpace(action[i]))
            {
                i++;
            }
            else if (action[i] is '"' or '`')
            {
                var quote = action[i++];
                var word = new StringBuilder();
                while (action[i] != quote)
                {
                    if (quote == '"' && action[i] == '\\')
                        word.Append(Escaped(action[++i], line));
                    else
                        word.Append(action[i]);
                    i++;
                }

                i++;
                words.Add((word.ToString(), true));
            }
            else
            {
                var start = i;
                while (i < action.Length && !char.IsWhiteSpace(action[i]) && action[i] is not ('"' or '`'))
                    i++;
                words.Add((action[start..i], false));
            }
        }

        return words;
    }

    private static char Escaped(char c, int line) => c switch
    {
        'n' => '\n',
        't' => '\t',
        'r' => '\r',
        '"' or '\\' => c,
        _ => throw new TemplateFailedException($"line {line}: '\\{c}' is not a valid escape sequence"),
    };

    private static TemplateFailedException Missing(string noun, string name, int line) =>
        new($"line {line}: the service has no {noun} with the target or name '{name}'");
}

/// <summary>A template cannot be expanded; the message says where and why.</summary>
internal sealed class TemplateFailedException(string message) : Exception(message);
