namespace Orchestrator.Shared.Templates;

/// <summary>A template is not valid or cannot be applied to its data.</summary>
/// <remarks>The message quotes no value, because a value may be a secret.</remarks>
public sealed class TemplateException(int column, string reason) : Exception($"template: column {column}: {reason}")
{
    /// <summary>The position in the template's text, from 1 and across its lines.</summary>
    public int Column { get; } = column;

    public string Reason { get; } = reason;
}
