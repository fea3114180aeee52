namespace Orchestrator.Cli.Output.Templates;

/// <summary>
/// Counts the text that one rendering makes, printed or not, and its steps. Variables that double and ranges inside each other make both
/// exponential in the template's length.
/// </summary>
internal sealed class RenderBudget
{
    internal const int MaxCharacters = 64 << 20;
    internal const int MaxSteps = 5_000_000;

    private long characters;
    private long steps;

    /// <summary>The column of the value that is being rendered, for the message.</summary>
    internal int Column { get; set; } = 1;

    /// <exception cref="TemplateException">The template takes too many steps.</exception>
    internal void Step(int count = 1)
    {
        if ((steps += count) > MaxSteps)
            throw new TemplateException(Column, $"the template takes more than {MaxSteps} steps for one object");
    }

    /// <exception cref="TemplateException">The template makes too much text.</exception>
    internal void Count(long length)
    {
        if ((characters += length) > MaxCharacters)
            throw new TemplateException(Column, $"the template makes more than {MaxCharacters >> 20} MiB of text for one object");
    }

    /// <summary>Counts a text, and returns it.</summary>
    /// <exception cref="TemplateException">The template makes too much text.</exception>
    internal string Count(string text)
    {
        Count(text.Length);
        return text;
    }
}
