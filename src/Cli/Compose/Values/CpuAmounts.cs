using System.Globalization;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>A number of CPUs such as <c>0.5</c>, in billionths of a CPU.</summary>
internal static class CpuAmounts
{
    internal static Parsed<long> Parse(string text)
    {
        if (!decimal.TryParse(
            text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var cpus))
            return Parsed<long>.Not($"'{text}' is not a number of CPUs: write it as in 0.5 or 2");
        if (cpus < 0)
            return Parsed<long>.Not($"'{text}' must not be negative");
        if (cpus > 1_000_000)
            return Parsed<long>.Not($"'{text}' is more CPUs than any host has");
        var nano = cpus * 1_000_000_000m;
        return nano == decimal.Truncate(nano)
            ? (long)nano
            : Parsed<long>.Not($"'{text}' has too many digits: the smallest unit is a billionth of a CPU");
    }
}
