using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service run</c>: starts a run of a job, prints its output, and exits with its result; or cancels a run.</summary>
internal static class ServiceRunCommand
{
    /// <summary>The exit code of timeout(1).</summary>
    private const int TimedOut = 124;

    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Print the run's number and exit instead of waiting for its result", "-d");
        var quiet = Flags.Quiet("Suppress the run's output");
        var cancel = Flags.Switch("--cancel", "Stop the job's current run instead of starting one. The run is recorded as failed");
        var name = Flags.One("SERVICE");
        var oneOff = new OneOffCommand();
        return new Command("run", "Run a job now, or run a one-off command with a service's settings")
            .WithAction(shell, [cancel, detach, quiet, name, .. oneOff.Symbols], async (call, stop) =>
        {
            if (oneOff.IsRequested(call, [cancel, detach, quiet]))
                return await oneOff.RunAsync(call, call.Get(name), stop);
            var job = await call.ServiceAsync(call.Get(name), stop);
            if (call.Get(cancel))
            {
                await call.Client.SendAsync(HttpMethod.Post, $"/orch/services/{job.Id.Value}/cancel", stop);
                await call.Shell.Out.WriteLineAsync(call.Get(name));
                return 0;
            }

            if (job.Migration?.Hold == MigrationHold.Failed)
                await call.WarnAsync([DeployText.DescribeFailedMigration(job)]);
            if (job is { Migration: not null, Spec.Mode.IsJob: false })
                throw new CommandException(
                    $"{job.Spec.Name} is not a job. To run it again: orch service restart {ShellQuoting.Quote(job.Spec.Name)}");
            var run = await call.Client.SendRawAsync(
                HttpMethod.Post, $"/orch/services/{job.Id.Value}/run", null, json => ModelJson.Read<JobRun>(json), stop);
            var number = run.Number.ToString(CultureInfo.InvariantCulture);
            if (call.Get(detach))
            {
                await call.Shell.Out.WriteLineAsync(number);
                return 0;
            }

            try
            {
                var ended = call.Get(quiet) ? await WaitAsync(call, job, run, stop) : await FollowAsync(call, job, run, stop);
                return await ReportAsync(call, job, ended);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                await call.WarnAsync(
                    [$"Stopped waiting; the run continues. Follow it with: orch service logs --follow --run {number} {job.Spec.Name}"]);
                return 130;
            }
        });
    }

    internal static int ExitCode(JobRun run) => run switch
    {
        { State: RunState.Succeeded } => 0,
        { State: RunState.TimedOut } => TimedOut,
        { ExitCode: > 0 and < 256 and var code } => code,
        _ => 1,
    };

    /// <summary>
    /// A change of a job without a schedule ends its history, and lets the tasks that have begun finish. Null: the run has no task left.
    /// </summary>
    private static JobRun? FromTasks(Service job, JobRun run, List<ServiceTask> tasks)
    {
        if (tasks.Count == 0)
            return null;
        if (tasks.Exists(task => !task.Status.State.IsTerminal()))
            return run with { State = RunState.Running };
        run = run with { StartedAt = tasks.Min(task => task.CreatedAt), EndedAt = tasks.Max(task => task.UpdatedAt) };
        if (tasks.Find(task => task.Status.State != TaskState.Complete)?.Status is { } failed)
            return run with { State = RunState.Failed, Reason = failed.Err ?? failed.Message, ExitCode = failed.ContainerStatus?.ExitCode };
        return (ulong)tasks.Count < job.Spec.Mode.ReplicatedJob?.TotalCompletions
            ? run with { State = RunState.Replaced, Reason = "the job was changed, and runs again" }
            : run with { State = RunState.Succeeded };
    }

    private static async Task<int> ReportAsync(Invocation call, Service job, JobRun run)
    {
        var took = run.State == RunState.Succeeded ? $" after {ServiceRunsCommand.Duration(run, call.Now)}" : "";
        await call.WarnAsync([$"{job.Spec.Name}: {ScheduleText.Describe(run)}{took}"]);
        return ExitCode(run);
    }

    /// <summary>The manager ends the output after the last line of the run's last task.</summary>
    private static async Task<JobRun> FollowAsync(Invocation call, Service job, JobRun run, CancellationToken stop)
    {
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var output = PrintAsync(call, job, run, leaving.Token);
        try
        {
            var ended = await WaitAsync(call, job, run, stop);
            await output;
            return ended;
        }
        finally
        {
            await leaving.CancelAsync();
            await output.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // it has ended, or the wait's own failure is thrown
        }
    }

    /// <summary>The run's result does not depend on its output, so a broken stream is a warning.</summary>
    private static async Task PrintAsync(Invocation call, Service job, JobRun run, CancellationToken stop)
    {
        try
        {
            await ServiceLogs.FollowRunAsync(call, job, run.Number, stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested
            && e is EngineException or EngineUnreachableException or IOException or InvalidDataException)
        {
            await call.WarnAsync([$"WARNING: the run's output is incomplete: {e.Message}"]);
        }
    }

    /// <summary>Says once what the run waits for: the previous run, a node, an image or another service.</summary>
    private static async Task<JobRun> WaitAsync(Invocation call, Service job, JobRun run, CancellationToken stop)
    {
        await using var watch = new ClusterWatch(
            call.Client, Flags.Filters(null, ("id", job.Id.Value)), Flags.Filters(null, ("service", job.Id.Value))) { IsBrief = true };
        var printed = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            await watch.WaitForChangeAsync(Timeout.InfiniteTimeSpan, call.Shell.Time, stop);
            var status = watch.Services.FirstOrDefault()?.ScheduleStatus;
            var now = status?.Runs.FirstOrDefault(one => one.JobIteration == run.JobIteration)
                ?? FromTasks(job, run, [.. watch.Tasks.Where(task => task.JobIteration == run.JobIteration)])
                ?? throw new CommandException($"run {run.Number} is gone: {job.Spec.Name} was removed or changed during the wait");
            if (now.HasEnded)
                return now;
            var reasons = now.State == RunState.Queued && status!.Running is { } previous && job.ScheduleStatus is not null
                ? [$"run {previous.Number} has not finished"]
                : watch.Tasks.Where(t => t.JobIteration == run.JobIteration && t.Status is { State: < TaskState.Running, Err.Length: > 0 })
                    .Select(t => t.Status.Err!);
            await call.WarnAsync(reasons.Where(printed.Add).Select(reason => $"{job.Spec.Name}: run {run.Number} waits: {reason}"));
        }
    }
}
