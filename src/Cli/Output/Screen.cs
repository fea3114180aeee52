namespace Orchestrator.Cli.Output;

/// <summary>The severity of a row or a text, which determines its colour.</summary>
internal enum Severity
{
    Plain,
    Good,
    Busy,
    Bad,

    /// <summary>Over, and of no further importance.</summary>
    Faint,
}

/// <summary>The terminal that text is laid out for.</summary>
internal sealed record Screen(int Columns, bool HasColours)
{
    /// <summary>The parameter of ECMA-48's SGR; null for the terminal's own colour.</summary>
    internal static string? ColourCode(Severity severity) =>
        severity switch { Severity.Bad => "31", Severity.Busy => "33", Severity.Good => "32", Severity.Faint => "90", _ => null };

    /// <param name="text">Clean text.</param>
    internal string Paint(string text, Severity severity) =>
        HasColours && text.Length > 0 && ColourCode(severity) is { } code ? $"\e[{code}m{text}\e[0m" : text;
}
