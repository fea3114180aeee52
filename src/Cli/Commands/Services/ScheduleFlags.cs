using System.CommandLine;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for the schedule of a job.</summary>
internal sealed class ScheduleFlags
{
    private const string Off = "none";

    private readonly Option<string?> cron =
        Flags.Text("--schedule", $"Times at which the job runs, such as \"30 2 * * *\" or @daily ({Off} = no schedule)", "cron");

    private readonly Option<string?> zone = Flags.Text("--schedule-zone", "Time zone of the schedule, such as Europe/Berlin (default UTC)");

    private readonly Option<string?> overlap =
        Flags.Text("--schedule-overlap", "Rule for a run that is due before the last one has ended (skip, queue, replace) (default skip)");

    private readonly Option<string?> deadline =
        Flags.Text("--schedule-deadline", "Delay after which a late run is missed instead of started (0 = no limit)", "duration");

    private readonly Option<string?> timeout =
        Flags.Text("--schedule-timeout", "Time after which a run is stopped (0 = no limit)", "duration");

    private readonly Option<string?> history =
        Flags.Text("--schedule-history", $"Number of runs that are kept with their logs (default {JobSchedule.DefaultHistory})", "uint");

    internal IEnumerable<Option> All => [cron, zone, overlap, deadline, timeout, history];

    /// <summary>An extension without a schedule removes the old one; none at all would keep it.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        if (!All.Any(call.Has))
            return spec;
        var (old, other) = (spec.Orch?.Schedule, All.FirstOrDefault(option => option != cron && call.Has(option)));
        if (old is null && ScheduleLabels.Parse(spec.Labels) is not null)
            throw new CommandException($"the job has its schedule from the labels {ScheduleLabels.Prefix}*: change or remove those");
        if (call.Get(cron) == Off)
        {
            return other is null
                ? spec with { Orch = (spec.Orch ?? new()) with { Schedule = null } }
                : throw new CommandException($"{other.Name} cannot be combined with {cron.Name} {Off}, which removes the schedule");
        }

        var schedule = new JobSchedule
        {
            Cron = call.Get(cron) ?? old?.Cron ?? throw new CommandException($"{other!.Name} needs {cron.Name} with the times"),
            Zone = call.Get(zone) ?? old?.Zone,
            Overlap = call.Get(overlap) is not { } rule ? old?.Overlap ?? RunOverlap.Skip
                : ScheduleLabels.ParseOverlap(rule)
                    ?? throw new CommandException($"{overlap.Name} {ScheduleLabels.DescribeWrongOverlap(rule)}"),
            Deadline = FlagValues.Parse(call, deadline, GoDurations.Parse) ?? old?.Deadline ?? TimeSpan.Zero,
            Timeout = FlagValues.Parse(call, timeout, GoDurations.Parse) ?? old?.Timeout ?? TimeSpan.Zero,
            History = FlagValues.Count(call, history) is { } count ? int.CreateSaturating(count) : old?.History,
        };
        return spec with { Orch = (spec.Orch ?? new()) with { Schedule = schedule } };
    }
}
