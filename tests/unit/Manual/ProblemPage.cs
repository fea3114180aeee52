using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The reference of problems, from their table. What all problems of a section share is said once, above that section.</summary>
internal static partial class ProblemPage
{
    private const string Introduction = """
        These are the codes that `orch problems` shows. [Troubleshooting](../guide/troubleshooting.md) explains how to find a cause. In the
        messages, words in capitals are placeholders, and ERROR is the message of a node or a program. Scripts should read the code and the
        subject from `--format json`, because the wording may change.

        | mark | meaning |
        | --- | --- |
        | critical | Users or data are affected now. |
        | none | It is a warning: users or data may be affected soon. |
        | notice | The state is intentional, or ends by itself. Only `--all` lists it. |
        | past | It has already happened. `orch problems ack CODE NAME` clears it. |
        | event | It is a past problem that is announced only once. |


        """;

    private const string AboutTasks = """
        ## Tasks

        These codes say why a service lacks tasks. The message has the task's error. Each is critical while the service gets no traffic.


        """;

    private const string AboutConditions = """
        ## Conditions of nodes

        A condition is a lasting failure that a node has detected. Its message gives the cause and the fix, and it clears by itself when the
        cause is gone. `orch node ls` shows conditions too.


        """;

    private const string AboutLosses = """
        ## Destructive changes

        A [deploy](../guide/deploys.md) asks before it makes one of these changes, and `--accept CODE` answers yes. A change that was made
        without a confirmation is reported as an event, with the way back. The usual cause is a Compose file that the deploy has left out.


        """;

    /// <summary>The optional parts of the texts that the page shows. They describe the usual case of each problem.</summary>
    private static readonly string[] Options =
    [
        "acme", "all", "backup", "both", "copy", "down", "error", "kept", "last", "many", "percent", "ports", "promote", "replaced",
        "stack", "task",
    ];

    private static readonly string[] VolumePrefixes = ["Volume", "Standby", "Backup", "SharedFolder", "Diverged"];

    private enum Section
    {
        Tasks,
        Cluster,
        Volumes,
        Conditions,
        Losses,
    }

    internal static string Build()
    {
        var sections = ProblemTypes.All.OrderBy(type => type.Code, StringComparer.Ordinal).ToLookup(Classify);
        return Markdown.Title("Problems") + Introduction
            + AboutTasks + Table(Section.Tasks, ["what to do"], problem => [Advise(problem)])
            + "## The cluster, services and routes\n\n" + FullTable(Section.Cluster)
            + "## Volumes and backups\n\n" + FullTable(Section.Volumes)
            + AboutConditions + Table(Section.Conditions, ["what it says"], problem => [Markdown.Escape(problem.Summary)])
            + AboutLosses + Table(Section.Losses, ["after the change"], problem => [Markdown.Escape(problem.Message)]);

        string FullTable(Section section) =>
            Table(section, ["what it says", "what to do"], problem => [Markdown.Escape(Describe(problem)), Advise(problem)]);

        string Table(Section section, string[] heads, Func<ClusterProblem, string[]> cells) => Markdown.Table(
            ["code", .. heads], sections[section].Select(string[] (type) => [Mark(type), .. cells(Render(type))]));
    }

    private static Section Classify(ProblemType type) => type switch
    {
        { IsLoss: true } => Section.Losses,
        { Aspect: ProblemTypes.TasksAspect, IsPast: false } => Section.Tasks,
        _ when ProblemTypes.Conditions.Contains(type) => Section.Conditions,
        _ when VolumePrefixes.Any(prefix => type.Code.StartsWith(prefix, StringComparison.Ordinal)) => Section.Volumes,
        _ => Section.Cluster,
    };

    private static string Mark(ProblemType type)
    {
        var severity = type.Severity == ProblemSeverity.Warning ? null : type.Severity.ToWireName();
        var time = type switch { { IsLoss: true } => null, { IsEvent: true } => "event", { IsPast: true } => "past", _ => null };
        var marks = string.Join(", ", new[] { severity, time }.OfType<string>());
        return marks.Length == 0 ? $"`{type.Code}`" : $"`{type.Code}` ({marks})";
    }

    /// <summary>An argument that only turns an optional part on is left out, unless it is one of the <see cref="Options"/>.</summary>
    private static ClusterProblem Render(ProblemType type)
    {
        var texts = string.Concat(type.Summary, type.Message, type.Advice, type.Command);
        (string, object?)[] arguments =
        [
            .. ListNames(Argument(), texts).Except(ListNames(OptionalPart(), texts), StringComparer.Ordinal)
                .Concat(ListNames(Argument(), OptionalPart().Replace(texts, ""))).Where(name => name is not ("title" or "path"))
                .Concat(Options).Select(name => (name, (object?)(name == "command" ? "stack" : name.ToUpperInvariant()))),
        ];
        return type.On(new("", "", "NAME"), arguments).Rendered();

        static IEnumerable<string> ListNames(Regex pattern, string text) => pattern.Matches(text).Select(match => match.Groups[1].Value);
    }

    /// <summary>A long message that names its subject says all that the summary says.</summary>
    private static string Describe(ClusterProblem problem) => (problem.Summary ?? "", problem.Message ?? "") switch
    {
        (var summary, "ERROR") => summary,
        var (summary, message) when message.Length > summary.Length && message.Contains("NAME", StringComparison.Ordinal) => message,
        var (summary, message) => $"{summary}: {message}",
    };

    private static string Advise(ClusterProblem problem)
    {
        var command = problem.Command ?? "";
        var isAck = command.StartsWith("orch problems ack ", StringComparison.Ordinal); // the page's introduction has that command
        string[] parts = [Markdown.Escape(problem.Advice), isAck || command.Length == 0 ? "" : $"`{command}`"];
        return string.Join(": ", parts.Where(part => part.Length > 0));
    }

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Argument();

    [GeneratedRegex(@"\[(\w+)[?!][^\]]*\]")]
    private static partial Regex OptionalPart();
}
