namespace Orchestrator.Shared.Templates;

/// <summary>
/// Counts the text that one rendering makes, printed or not, and its steps. Variables that double and ranges inside each other make both
/// exponential in the template's length.
/// </summary>
/// <param name="subject">The unit that the limits apply to, for the message: <c>object</c> or <c>task</c>.</param>
public sealed class RenderBudget(
    string subject = "object", int maxCharacters = RenderBudget.MaxCharacters, int maxSteps = RenderBudget.MaxSteps)
{
    internal const int MaxCharacters = 64 << 20;
    internal const int MaxSteps = 5_000_000;

    private long characters;
    private long steps;

    /// <summary>The column of the value that is being rendered, for the message.</summary>
    internal int Column { get; set; } = 1;

    /// <exception cref="TemplateException">The template takes too many steps.</exception>
    internal void Step(long count = 1)
    {
        if ((steps += count) > maxSteps)
            throw new TemplateException(Column, $"the template takes more than {maxSteps} steps for one {subject}");
    }

    /// <exception cref="TemplateException">The template makes too much text.</exception>
    internal void Count(long length)
    {
        if ((characters += length) > maxCharacters)
            throw new TemplateException(Column, $"the template makes more than {maxCharacters >> 20} MiB of text for one {subject}");
    }

    /// <summary>Counts a text, and returns it.</summary>
    /// <exception cref="TemplateException">The template makes too much text.</exception>
    public string Count(string text)
    {
        Count(text.Length);
        return text;
    }
}
