using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Validation;

/// <summary>Finds a container's resource limits that are invalid on every host. The messages are Docker's.</summary>
public static class LimitValidation
{
    /// <summary>Each problem names the member of <see cref="HostConfig"/>.</summary>
    public static IEnumerable<Problem> Problems(long memory, long memorySwap, long? swappiness, long cpuShares)
    {
        if (memory > 0 && memorySwap > 0 && memorySwap < memory)
            yield return new("MemorySwap", "Minimum memoryswap limit should be larger than memory limit, see usage");
        if (memorySwap < -1)
            yield return new("MemorySwap", "the limit of memory and swap cannot be negative, except -1 for unlimited swap");
        if (memory == 0 && memorySwap > 0)
            yield return new("MemorySwap", "You should always set the Memory limit when using Memoryswap limit, see usage");
        if (swappiness is < -1 or > 100)
            yield return new("MemorySwappiness", $"Invalid value: {swappiness}, valid memory swappiness range is 0-100");
        if (cpuShares < 0)
            yield return new("CpuShares", $"invalid CPU shares ({cpuShares}): value must be a positive integer");
    }

    /// <inheritdoc cref="Problems"/>
    public static IEnumerable<Problem> RealtimeProblems(long period, long runtime)
    {
        if (period < 0 || runtime < 0)
            yield return new(period < 0 ? "CpuRealtimePeriod" : "CpuRealtimeRuntime",
                "real-time period and runtime are microseconds and cannot be negative");
        if (runtime > (period > 0 ? period : 1_000_000))
            yield return new("CpuRealtimeRuntime", "cpu real-time runtime cannot be higher than cpu real-time period");
    }

    /// <summary>The highest number of a set such as <c>0-2,7</c>; null when the text is not a set.</summary>
    public static int? HighestOf(string set)
    {
        var highest = -1;
        foreach (var part in set.Split(','))
        {
            var ends = part.Split('-').Select(e => int.TryParse(e, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : -1)
                .ToArray();
            if (ends.Length > 2 || ends.Contains(-1) || ends[0] > ends[^1])
                return null;
            highest = Math.Max(highest, ends[^1]);
        }

        return highest;
    }
}
