using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the names and values of resource limits. The messages are Docker's.</summary>
public static class UlimitValidation
{
    private static readonly string[] Names =
    [
        "core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nice", "nofile", "nproc", "rss", "rtprio", "rttime", "sigpending",
        "stack", "as",
    ];

    /// <summary>Reads <c>NAME=SOFT[:HARD]</c>; null: the text is written otherwise.</summary>
    public static Ulimit? Parse(string text)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        var values = equals < 0 ? [] : text[(equals + 1)..].Split(':');
        return values.Length is 1 or 2 && long.TryParse(values[0], CultureInfo.InvariantCulture, out var soft)
            && long.TryParse(values[^1], CultureInfo.InvariantCulture, out var hard)
            ? new Ulimit { Name = text[..equals], Soft = soft, Hard = hard }
            : null;
    }

    public static string Malformed(string text) => $"invalid ulimit '{text}': write NAME=SOFT[:HARD]";

    public static IEnumerable<string> Check(IReadOnlyList<Ulimit> limits)
    {
        foreach (var limit in limits)
        {
            if (!Names.Contains(limit.Name))
                yield return $"invalid ulimit type: {limit.Name}";
            else if ((limit.Soft > limit.Hard || limit.Soft == -1) && limit.Hard != -1)
                yield return $"ulimit soft limit must be less than or equal to hard limit: {limit.Soft} > {limit.Hard}";
        }

        foreach (var twice in limits.GroupBy(l => l.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
            yield return $"ulimit {twice.Key} is set twice";
    }
}
