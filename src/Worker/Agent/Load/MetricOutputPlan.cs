using System.Globalization;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Worker.Agent.Load;

/// <summary>Reads the number from the output of a metric's command.</summary>
internal static class MetricOutputPlan
{
    /// <summary>A longer output is no number, even if it is all digits.</summary>
    private const int MaxLength = 100;

    private const int MaxQuotedLength = 200;

    /// <summary>One of the two is null. The standard error only explains a failure: clients print warnings there.</summary>
    internal static (double? Value, string? Error) Read(MetricOutput end)
    {
        if (end.ExitCode < 0)
            return (null, $"its command could not be started: {Shorten(end.Error)}");
        if (end.ExitCode > 0)
            return (null, FormattableString.Invariant($"its command exited with {end.ExitCode}{Details(end.Error + " " + end.Output)}"));
        if (string.IsNullOrWhiteSpace(end.Output))
            return (null, $"its command printed no number{Details(end.Error)}");
        return end.Output.Length <= MaxLength
            && double.TryParse(end.Output, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            && double.IsFinite(value) && value >= 0
            ? (Math.Abs(value), null)
            : (null, $"its command must print one number from 0, but printed '{Shorten(end.Output)}'");
    }

    private static string Details(string output) => Shorten(output) is { Length: > 0 } line ? $": {line}" : "";

    private static string Shorten(string output)
    {
        var line = string.Join(' ', output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return string.Concat(line.EnumerateRunes().Take(MaxQuotedLength)) is var start && start.Length < line.Length ? start + "…" : start;
    }
}
