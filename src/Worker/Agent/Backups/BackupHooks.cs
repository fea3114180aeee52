using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Tasks;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Agent.Backups;

/// <summary>
/// Runs the commands of one backup in a task. A volume is at rest while nothing writes it and nothing should, as with a service at zero or
/// between the runs of a job. Its files are consistent then, so they are saved without a command.
/// </summary>
internal sealed class BackupHooks(ActiveVolume volume, VolumeBackupPolicy policy)
{
    /// <summary>For <c>before</c> in all, and for a dump without output.</summary>
    private static readonly TimeSpan HookTimeout = TimeSpan.FromHours(1);

    /// <summary>The wait for a task that is being started or replaced.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30), PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly VolumeServices services = volume.Context.Services;

    internal async Task RunBeforeAsync(CancellationToken stop)
    {
        if (policy.Before.Count == 0 || await FindTaskAsync("before", policy.BeforeService, stop) is not { } task)
            return;
        using var deadline = new Deadline(HookTimeout, services.Time, stop);
        try
        {
            await ExecAsync("before", task, policy.Before, readOutput: null, deadline.Token);
        }
        catch (OperationCanceledException e) when (deadline.HasPassed)
        {
            throw new ResticException("the 'before' hook was killed after an hour: make it shorter", e);
        }
    }

    internal async Task<BackupResult> SaveDumpAsync(BackupWriter writer, CancellationToken stop)
    {
        while (true)
        {
            if (await FindTaskAsync("dump", policy.DumpService, stop) is { } task)
                return await writer.SaveDumpAsync((write, ends) => DumpAsync(task, write, ends), stop);
            if (await TrySaveAtRestAsync(writer, stop) is { } saved)
                return saved;
        }
    }

    private async Task DumpAsync(string task, Func<ReadOnlyMemory<byte>, CancellationToken, Task> write, CancellationToken stop)
    {
        using var silence = new Deadline(HookTimeout, services.Time, stop);
        try
        {
            await ExecAsync("dump", task, policy.Dump!, async output =>
            {
                var buffer = new byte[1 << 16];
                while (await output.ReadAsync(buffer, silence.Token) is > 0 and var length)
                {
                    await write(buffer.AsMemory(0, length), silence.Token);
                    silence.CancelAfter(HookTimeout);
                }
            }, silence.Token);
        }
        catch (OperationCanceledException e) when (silence.HasPassed)
        {
            throw new ResticException("the 'dump' hook was killed after an hour without output", e);
        }
    }

    /// <summary>Reads the volume in place. Null: a container has started, which ends restic before it gets the volume.</summary>
    private async Task<BackupResult?> TrySaveAtRestAsync(BackupWriter writer, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var (mounting, ended) = (new TaskCompletionSource(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        volume.Context.BeforeMount = () =>
        {
            mounting.TrySetResult();
            return ended.Task;
        };
        var saving = SaveAsync();
        try
        {
            await Task.WhenAny(saving, mounting.Task);
            await ends.CancelAsync();
            return await saving;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            volume.Context.BeforeMount = null;
            ended.SetResult();
        }

        async Task<BackupResult?> SaveAsync() =>
            (await volume.Context.Containers.ListWritersAsync(ends.Token).WaitAsync(ends.Token)).Count > 0
            ? null
            : await writer.SaveAsync(volume.DataFolder, services.Time.GetUtcNow(), ends.Token);
    }

    private async Task ExecAsync(
        string key, string task, IReadOnlyList<string> command, Func<Stream, Task>? readOutput, CancellationToken stop)
    {
        ExecResult end;
        try
        {
            end = await services.Containers.ExecAsync(task, command, readOutput, stop);
        }
        catch (Exception e) when (e is ContainerNotFoundException or ContainerConflictException or ExecNotFoundException)
        {
            throw new ResticException($"the '{key}' hook could not be started: {e.Message}", e);
        }

        if (end.ExitCode != 0)
        {
            var hook = new LifecycleHook { Command = command };
            throw new ResticException(readOutput is null
                ? TaskHookPlan.Failure($"the '{key}'", hook, end)
                : TaskHookPlan.Failure($"the '{key}'", hook, end, silence: "gave no message"));
        }
    }

    /// <summary>The container in which a command runs; null: the volume is at rest.</summary>
    private async Task<string?> FindTaskAsync(string key, string? service, CancellationToken stop)
    {
        for (var began = services.Time.GetTimestamp(); ; await Task.Delay(PollInterval, services.Time, stop))
        {
            var (record, writers) = (volume.Role.Record, await volume.Context.Containers.ListWritersAsync(stop));
            var running = (services.Store.Find(record.Name)?.Users ?? []).Select(services.Containers.TryFind).OfType<ContainerSnapshot>()
                .Where(found => found.IsRunning)
                .Select(found => new HookTask(found.Id, found.Container.Config.Labels, writers.Contains(found.Id)));
            if (HookTaskPlan.Choose(running, record.Users, service) is { } task)
                return task;
            if ((record.Users.Count == 0 && key == "before") || (writers.Count == 0 && !services.Writers.IsExpected(record.Name)))
                return null;
            if (services.Time.GetElapsedTime(began) >= StartTimeout)
            {
                throw new ResticException($"the '{key}' hook needs a running task{(service is null ? "" : $" of service {service}")} "
                    + "that mounts the volume: see \"orch service ps\"");
            }
        }
    }
}
