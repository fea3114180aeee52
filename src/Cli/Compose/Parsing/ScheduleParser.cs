using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses <c>x-orch.schedule</c>: a cron expression, or a mapping with one. The check of the spec judges the values.</summary>
internal static class ScheduleParser
{
    private const string Key = "schedule";

    internal static JobSchedule? Read(MapReader extension)
    {
        if (extension.Take(Key) is MappingNode inner)
            return ReadMapping(extension.Nested(inner, Key));
        if (extension.Text(Key) is { } cron)
            return new() { Cron = cron };

        // Without its schedule the job would run at once, so a variable that is not set must not remove it.
        if (extension.LocationOf(Key) is { } at && extension.Lacks(Key))
            extension.Problems.Add(at, $"{extension.Subject}.{Key} is empty: write times such as \"30 2 * * *\", or leave the key out");
        return null;
    }

    private static JobSchedule? ReadMapping(MapReader map)
    {
        var (cron, overlap) = (map.Text("cron"), map.Text("overlap"));
        var schedule = new JobSchedule
        {
            Cron = cron ?? "",
            Zone = map.Text("zone"),
            Overlap = ScheduleLabels.ParseOverlap(overlap) ?? RunOverlap.Skip,
            Deadline = map.Duration("deadline") ?? TimeSpan.Zero,
            Timeout = map.Duration("timeout") ?? TimeSpan.Zero,
            History = map.Count("history") is { } count ? int.CreateSaturating(count) : null,
        };
        if (map.Lacks("cron"))
            map.Problems.Add(map.At, $"{map.Subject} needs the key 'cron' with the times, such as \"30 2 * * *\"");
        if (overlap is not null && ScheduleLabels.ParseOverlap(overlap) is null)
            map.Problems.Add(map.Take("overlap")!.At, $"{map.Subject}.overlap {ScheduleLabels.DescribeWrongOverlap(overlap)}");
        map.Close();
        return cron is null ? null : schedule;
    }
}
