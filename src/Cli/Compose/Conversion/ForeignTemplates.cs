using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>Tells an application's own template in a variable, such as <c>{{ .Code }}</c>, from a template for the task.</summary>
internal static class ForeignTemplates
{
    private static readonly string[] Roots = ["Service", "Node", "Task"];
    private static readonly string[] Fields = ["ID", "Name", "Labels", "Hostname", "Platform", "Slot"];

    /// <summary>A valid template for the task stays, and so does one with a mistake, which the checks of the spec then report.</summary>
    internal static string Escape(string text) =>
        text.Contains("{{", StringComparison.Ordinal) && !NamesTask(text) && TaskTemplates.Check(text) is not null
            ? TaskTemplates.Escape(text)
            : text;

    private static bool NamesTask(string text) => text.Split("{{").Skip(1).Select(action => action.Split("}}")[0])
        .SelectMany(action => action.Split([' ', '\t', '\n', '(', ')', '|', '$'])).Any(IsOwnField);

    /// <summary>A misspelt first name counts if one of orch's fields follows it, as in <c>.Tsk.Slot</c>.</summary>
    private static bool IsOwnField(string word) => word.Split('.') switch
    {
        ["", var root, ..] when Roots.Contains(root, StringComparer.Ordinal) => true,
        ["", var root, var field, ..] =>
            Spelling.Nearest(root, Roots) is not null && Fields.Contains(field, StringComparer.OrdinalIgnoreCase),
        _ => false,
    };
}
