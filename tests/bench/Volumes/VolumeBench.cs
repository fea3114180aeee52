using System.Globalization;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>The figures of volumes. Each row has a lab of its own (<c>orch lab</c>), and measures both sides of its comparison.</summary>
internal static class VolumeBench
{
    private static readonly (string Name, int Size, Func<int, Task> Measure)[] Rows =
    [
        ("first-large", 2000, megabytes => CopyBench.MeasureFirstAsync(FileSet.Large(megabytes))),
        ("first-small", 200_000, files => CopyBench.MeasureFirstAsync(FileSet.Small(files))),
        ("next-large", 2000, megabytes => CopyBench.MeasureNextAsync(FileSet.Large(megabytes))),
        ("next-small", 200_000, files => CopyBench.MeasureNextAsync(FileSet.Small(files))),
        ("folder", 20_000, FolderBench.MeasureAsync),
        ("folder-first", 20_000, FolderBench.MeasureFirstAsync),
        ("folder-disk", 100, FolderBench.MeasureDiskAsync),
        ("freeze", 20_000, FreezeBench.MeasureAsync),
        ("idle", 50, IdleVolumeBench.MeasureAsync),
        ("drain", 1000, DatabaseBench.MeasureDrainAsync),
        ("failover", 10, FailoverBench.MeasureAsync),
        ("failover-leader", 10, FailoverBench.MeasureLeaderAsync),
        ("standby", 1000, megabytes => DatabaseBench.MeasureStandbyAsync(megabytes, StandbyStorage.Disk)),
        ("standby-memory", 1000, megabytes => DatabaseBench.MeasureStandbyAsync(megabytes, StandbyStorage.Memory)),
        ("standby-stack", 1000, DatabaseBench.MeasureStackAsync),
        ("patroni", 300, PatroniBench.MeasureAsync),
        ("memory-large", 4000, megabytes => CopyBench.MeasureMemoryAsync(FileSet.Large(megabytes / 10), FileSet.Large(megabytes))),
        ("memory-small", 500_000, files => CopyBench.MeasureMemoryAsync(FileSet.Small(files / 10), FileSet.Small(files))),
    ];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rows = Array.FindAll(Rows, row => arguments.Length == 0 || row.Name == arguments[0]);
        if (rows.Length == 0)
        {
            await Console.Error.WriteLineAsync($"unknown row '{arguments[0]}': use {string.Join(", ", Rows.Select(row => row.Name))}");
            return 1;
        }

        foreach (var (_, size, measure) in rows)
            await measure(arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : size);
        return 0;
    }
}
