using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The differences from Docker Compose, from the list that the tests beside Compose enforce.</summary>
internal static partial class DifferencePage
{
    internal static string Build() => Markdown.Title("Differences from Docker Compose") + """
        orch's tests run the same projects under `docker compose up` and under `orch stack deploy` on three nodes, and compare what the
        programs see. This table lists every difference that they find in the [dialect](compose.md#dialects) `compose`.
        [The list of keys](stack-file.md) shows which keys orch refuses or ignores.


        """ + Markdown.Table(["subject", "under orch"], ListRows().DistinctBy(row => row[1], StringComparer.Ordinal));

    /// <summary>The last comment above an entry is its subject.</summary>
    private static IEnumerable<string[]> ListRows()
    {
        var subject = "";
        foreach (var line in File.ReadLines(Checkout.At("tests/acceptance/BesideCompose/differences.txt")))
        {
            if (line is ['#', ' ', .. var comment])
                subject = comment;
            else if (line.Split(" | ", 3) is [['=', '=', ..], var kind, var reason])
                yield return [subject, (kind == "fault" ? "Known fault: " : "") + Quoted().Replace(reason, "`${code}`")];
        }
    }

    [GeneratedRegex("\"(?<code>[^\"]+)\"")]
    private static partial Regex Quoted();
}
