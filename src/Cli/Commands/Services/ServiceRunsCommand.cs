using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service runs</c></summary>
internal static class ServiceRunsCommand
{
    internal static Command Create(Shell shell)
    {
        var (format, quiet) = (Flags.Format(), Flags.Quiet("Only display run numbers"));
        var name = Flags.One("SERVICE");
        return new Command("runs", "List the recent runs of a job").WithAction(shell, [format, quiet, name], async (call, stop) =>
        {
            var service = await call.ServiceAsync(call.Get(name), stop);
            if (!service.Spec.Mode.IsJob)
                throw new CommandException($"service {service.Spec.Name} is not a job, so it has no runs");
            var status = service.ScheduleStatus;
            await call.WriteAsync(Listing(call.Now), (status?.Runs ?? []).Reverse(), call.FormatOf(null, format, quiet, "{{.Run}}"));
            var note = status is null ? "it has run only for its deploy: see \"orch service ps\"" : ScheduleText.DescribeNext(status);
            if (note is not null && !call.Has(format) && !call.Get(quiet))
                await call.WarnAsync([$"{service.Spec.Name}: {note}"]);
            return 0;
        });
    }

    internal static Listing<JobRun> Listing(DateTimeOffset now) => new(
        [
            new("Run", "RUN", run => run.Number.ToString(CultureInfo.InvariantCulture)),
            new("Scheduled", "SCHEDULED", run => run.ScheduledAt is { } time ? ScheduleText.Time(time) : "on request"),
            new("Started", "STARTED", run => run.StartedAt is { } time ? Humanized.Ago(time, now) : "") { Brief = Humanized.Abbreviate },
            new("StartedAt", "STARTED AT", run => run.StartedAt is { } time ? CellFormat.Time(time) : ""),
            new("Duration", "DURATION", run => Duration(run, now)),
            new("State", "STATE", ScheduleText.State) { Severity = SeverityOf },
            new("ExitCode", "EXIT CODE", run => run.ExitCode?.ToString(CultureInfo.InvariantCulture) ?? "") { BriefHeader = "EXIT" },
            new("Reason", "REASON", Reason),
        ],
        ["Run", "Scheduled", "Started", "Duration", "State", "ExitCode", "Reason"])
    {
        Terminal = new() { Optional = ["Started"], Sentences = ["Reason"] },
    };

    /// <summary>To a tenth of a second; empty for a run that never started.</summary>
    internal static string Duration(JobRun run, DateTimeOffset now) => run.StartedAt is not { } started ? ""
        : Humanized.Span(TimeSpan.FromMilliseconds(100 * (long)Math.Max(0, ((run.EndedAt ?? now) - started).TotalMilliseconds / 100)));

    private static string Reason(JobRun run) =>
        run.Reason + (run.ScheduledUntil is { } until ? $" (all times until {ScheduleText.Time(until)})" : "");

    private static Severity SeverityOf(JobRun run) => run switch
    {
        { HasFailed: true } => Severity.Bad,
        { HasEnded: false } => Severity.Busy,
        { State: RunState.Succeeded } => Severity.Good,
        _ => Severity.Faint,
    };
}
