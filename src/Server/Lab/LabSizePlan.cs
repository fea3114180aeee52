using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Lab;

/// <summary>Reads <c>--memory</c> and <c>--disk</c>. A value is a size for all hosts, or <c>HOST=SIZE</c>, which has priority.</summary>
internal static class LabSizePlan
{
    internal const long MinMemory = 128 << 20, MinDisk = 64 << 20;

    /// <summary>The bytes of each host in their order; null for a host without a limit.</summary>
    internal static long?[] Read(string flag, IEnumerable<string> values, long min, int hosts, List<string> problems)
    {
        long? common = null;
        var own = new long?[hosts];
        foreach (var field in values.SelectMany(CsvField.Split))
        {
            var size = ByteSize.Parse(field.Value ?? field.Text, "a size", out var problem);
            if (size is null)
                problems.Add($"{flag}: {problem}");
            else if (size < min)
                problems.Add($"{flag} '{field.Text}' must be at least {ByteSize.Format(min)}");
            else if (field.Value is null)
                common = size;
            else if (LabTopologyPlan.FindHost(flag, field.Key, hosts, problems) is { } number)
                own[number - 1] = size;
        }

        for (var index = 0; index < hosts; index++)
            own[index] ??= common;
        return own;
    }
}
