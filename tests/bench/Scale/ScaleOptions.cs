using System.Globalization;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>The arguments of the benchmark <c>scale</c>. <see cref="Usage"/> describes them.</summary>
internal sealed record ScaleOptions(int Agents, int Tasks)
{
    internal const string Usage = """
        usage: scale AGENTS TASKS [OPTIONS]
          --replicas N       replicas of each service, at most 100000 (1000; with --day 100, on average)
          --networked SHARE  the share of services, from 0 to 1, that have an overlay network (0; with --day 0.3)
          --published SHARE  the share of services that have a network and a published port (0; with --day 0.05)
          --schedules N      jobs with a daily schedule, created first; their times lie hours after the run (0)
          --autoscaled SHARE the share of services that are autoscaled by CPU; their tasks send samples just below the target (0)
          --reports N        reports of a starting task: 1 running; 2 preparing, running; 3 accepted, starting, running (1)
          --start-rate N     tasks that are created each second (as many as the managers accept)
          --churn SECONDS    the time for which tasks end and nodes leave, after all tasks run (0)
          --end-rate N       tasks that fail each second of that time, and are replaced (100)
          --leave-rate N     nodes that are cut off each second of that time (1)
          --away SECONDS     the time after which such a node comes back (30)
          --joins N          agents that join at the same time (16)
          --dials N          agents that look for the leader at the same time, in place of their own random delay (no limit)
          --at N,N…          smaller numbers of tasks at which to measure, too (10000,30000,100000,300000)
          --save FILE        the file for the figures of each size, which "scale chart" reads
          --day SECONDS      random operations and faults for this time, with invariants, instead of the measurements
          --limit SECONDS    the time after which the run ends with the figures that it has (600, and the time of --day or --churn)
        """;

    internal int? Replicas { get; init; }
    internal double? Networked { get; init; }
    internal double? Published { get; init; }
    internal int Schedules { get; init; }
    internal double Autoscaled { get; init; }
    internal int Reports { get; init; } = 1;
    internal double StartRate { get; init; } = double.PositiveInfinity;
    internal TimeSpan Churn { get; init; }
    internal double EndRate { get; init; } = 100;
    internal double LeaveRate { get; init; } = 1;
    internal TimeSpan Away { get; init; } = TimeSpan.FromSeconds(30);
    internal int Joins { get; init; } = 16;
    internal int? Dials { get; init; }
    internal IReadOnlyList<int> Sizes { get; init; } = [10_000, 30_000, 100_000, 300_000];
    internal string? Save { get; init; }
    internal TimeSpan? Day { get; init; }
    internal TimeSpan? Limit { get; init; }

    /// <exception cref="FormatException">The message names the wrong argument.</exception>
    internal static ScaleOptions Parse(string[] words)
    {
        if (words.Length < 2 || words.Length % 2 != 0)
            throw new FormatException("AGENTS and TASKS are needed, and a value for each option");
        var options = new ScaleOptions(Count(words[0], 1_000_000), Count(words[1], 100_000_000));
        foreach (var (name, value) in words.Skip(2).Chunk(2).Select(pair => (pair[0], pair[1])))
        {
            options = name switch
            {
                "--replicas" => options with { Replicas = Count(value, 100_000) },
                "--networked" => options with { Networked = Number(value, 0, 1) },
                "--published" => options with { Published = Number(value, 0, 1) },
                "--schedules" => options with { Schedules = Count(value, 1_000_000) },
                "--autoscaled" => options with { Autoscaled = Number(value, 0, 1) },
                "--reports" => options with { Reports = Count(value, 3) },
                "--start-rate" => options with { StartRate = Number(value, 1, 1e9) },
                "--churn" => options with { Churn = Seconds(value) },
                "--end-rate" => options with { EndRate = Number(value, 0, 1e6) },
                "--leave-rate" => options with { LeaveRate = Number(value, 0, 1e6) },
                "--away" => options with { Away = Seconds(value) },
                "--joins" => options with { Joins = Count(value, 1_000_000) },
                "--dials" => options with { Dials = Count(value, 1_000_000) },
                "--at" => options with { Sizes = [.. value.Split(',').Select(size => Count(size, 100_000_000))] },
                "--save" => options with { Save = value },
                "--day" => options with { Day = Seconds(value) },
                "--limit" => options with { Limit = Seconds(value) },
                _ => throw new FormatException($"there is no option {name}"),
            };
        }

        return options;
    }

    private static TimeSpan Seconds(string text) => TimeSpan.FromSeconds(Number(text, 0, 86_400));

    private static int Count(string text, int max) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count >= 1 && count <= max
            ? count
            : throw new FormatException($"'{text}' is not an integer from 1 to {max}");

    private static double Number(string text, double min, double max) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw new FormatException($"'{text}' is not a number from {min} to {max}");
}
