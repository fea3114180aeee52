using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The reference of problems, from their table.</summary>
internal static partial class ProblemPage
{
    /// <summary>The optional parts of the texts that the page shows.</summary>
    private static readonly string[] Options = ["down", "kept", "last", "acme", "ports", "task", "backup", "slow", "replaced", "zero"];

    private static readonly string[] VolumePrefixes = ["Volume", "Standby", "Backup"];

    internal static string Build()
    {
        var groups = ProblemTypes.All.OrderBy(type => type.Code, StringComparer.Ordinal).ToLookup(type =>
            ProblemTypes.Conditions.Contains(type) ? "Conditions of nodes"
            : VolumePrefixes.Any(prefix => type.Code.StartsWith(prefix, StringComparison.Ordinal)) ? "Volumes"
            : type.Code.StartsWith("Task", StringComparison.Ordinal) ? "Tasks"
            : "The cluster, nodes, services and routes");
        return Markdown.Title("Problems")
            + "These are the codes that [`orch problems`](alerts.md) shows. Words in capitals are placeholders. ERROR is the error\n"
            + "message of a node or a program. Where the table shows only a summary, the command prints that message too.\n\n"
            + "- A problem in the section Tasks is critical while its service gets no traffic.\n"
            + "- A problem marked *past* reports something that has already happened. `orch problems ack CODE NAME` clears it.\n"
            + "- An *event* is a past problem that is announced only once.\n\n"
            + "[Monitoring](monitoring.md#conditions) says when a node raises each condition.\n\n"
            + string.Concat(groups.OrderBy(group => group.Key, StringComparer.Ordinal).Select(
                group => $"## {group.Key}\n\n"
                    + Markdown.Table(["code", "severity", "what it says", "what to do"], group.Select(Row))));
    }

    private static string[] Row(ProblemType type)
    {
        var texts = string.Concat(type.Summary, type.Message, type.Advice, type.Command);
        (string, object?)[] arguments =
        [
            .. Argument().Matches(texts).Select(match => match.Groups[1].Value).Where(name => name is not ("running" or "error" or "path"))
                .Where(name => name is not ("title" or "tie" or "cpu" or "clock"))
                .Concat(Options).Append("error").Select(name => (name, (object?)name.ToUpperInvariant())),
        ];
        var problem = type.On(new("", "", "NAME"), arguments).Rendered();
        var command = problem.Command ?? "";
        var isAck = command.StartsWith("orch problems ack ", StringComparison.Ordinal); // the page's introduction has that command
        string[] remedy = [Markdown.Escape(problem.Advice), isAck || command.Length == 0 ? "" : $"`{command}`"];
        return
        [
            $"`{type.Code}`", type.Severity.ToWireName() + (type.IsEvent ? ", event" : type.IsPast ? ", past" : ""),
            Markdown.Escape(Describe(problem.Summary ?? "", problem.Message ?? "")),
            string.Join(": ", remedy.Where(part => part.Length > 0)),
        ];
    }

    /// <summary>A long message that names its subject says all that the summary says.</summary>
    private static string Describe(string summary, string message) => message switch
    {
        "ERROR" => summary,
        _ when message.Length > summary.Length && message.Contains("NAME", StringComparison.Ordinal) => message,
        _ => $"{summary}: {message}",
    };

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Argument();
}
