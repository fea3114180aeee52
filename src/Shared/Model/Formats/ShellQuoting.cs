namespace Orchestrator.Shared.Model.Formats;

/// <summary>Quoting for the commands that messages offer for copying. The dashboard's pages have the same rules.</summary>
public static class ShellQuoting
{
    /// <summary>The text as one word of a shell. It gets quotes only if it needs them.</summary>
    public static string Quote(string text) =>
        text is [not '=', ..] && text.All(IsPlain) ? text : $"'{string.Concat(text.Select(InQuotes))}'";

    private static bool IsPlain(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '@' or '%' or '+' or '=' or ':' or ',' or '.' or '/'
        or '-';

    /// <summary>
    /// A backslash goes outside of the quotes, because fish obeys it inside. A control character is written as <c>$'\n'</c>, because a
    /// terminal obeys it while it is pasted.
    /// </summary>
    private static string InQuotes(char c) =>
        c is '\'' or '\\' ? $@"'\{c}'"
        : ControlCharacters.Includes(c) ? $"'$'{ControlCharacters.Escape(new(c, 1))}''"
        : new(c, 1);
}
