using System.Threading.Channels;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>
/// Shows the lines of a deploy's migrations as they come. A request follows each task, and only the caller's loop prints, so no line
/// disturbs the progress that it redraws.
/// </summary>
/// <param name="deploy">See <see cref="DeployStatus.Id"/>.</param>
/// <param name="endedBefore">The tasks of earlier runs.</param>
internal sealed class MigrationLog(Invocation call, string stack, ulong deploy, IReadOnlySet<TaskId> endedBefore) : IAsyncDisposable
{
    private const int BufferedLines = 10_000;

    /// <summary>The task's node may be unreachable, and the verdict must not wait for it.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);

    private readonly Channel<string> lines = Channel.CreateBounded<string>(BufferedLines);
    private readonly Dictionary<TaskId, Task> readers = [];
    private readonly CancellationTokenSource ends = new();

    /// <summary>Follows those tasks that belong to this deploy, have started, and are not followed yet.</summary>
    internal void Follow(IEnumerable<ServiceTask> tasks)
    {
        foreach (var task in tasks.Where(task => !readers.ContainsKey(task.Id) && IsOwn(task)).OrderBy(task => task.CreatedAt))
            readers[task.Id] = ReadAsync(task);
    }

    /// <returns>Whether there was a line.</returns>
    internal async Task<bool> PrintAsync(CancellationToken stop)
    {
        var count = 0;
        for (; count < BufferedLines && lines.Reader.TryRead(out var line); count++)
            await call.Shell.Out.WriteLineAsync($"{line}");
        await call.Shell.Out.FlushAsync(stop);
        return count > 0;
    }

    /// <summary>Prints the rest of the lines of a step that has ended, which the client may not have seen running.</summary>
    internal async Task FinishAsync(DeployStep step, CancellationToken stop)
    {
        var filters = Flags.Filters(null, [.. step.Services.Select(service => ("service", service.Id.Value))]);
        try
        {
            Follow(await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filters))), stop));
        }
        catch (EngineException e) when (e.Status == 404)
        {
            await call.WarnAsync([$"WARNING: the migration's output may be incomplete: {e.Message}"]);
        }

        await DrainAsync(stop);
    }

    /// <summary>Prints until the followed logs have ended, or have been silent for a while.</summary>
    internal async Task DrainAsync(CancellationToken stop)
    {
        var all = Task.WhenAll(readers.Values);
        for (var hasEnded = false; !hasEnded;)
        {
            using var deadline = new Deadline(EndTimeout, call.Shell.Time, stop);
            await Task.WhenAny(all, lines.Reader.WaitToReadAsync(deadline.Token).AsTask());
            hasEnded = all.IsCompleted || deadline.HasPassed;
            stop.ThrowIfCancellationRequested();
            await PrintAsync(stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await ends.CancelAsync();
        await Task.WhenAll(readers.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // only the cancellation is left
        ends.Dispose();
    }

    private bool IsOwn(ServiceTask task) => task is { Status: { State: >= TaskState.Running, ContainerStatus.ContainerId.Length: > 0 } }
        && (task.JobIteration ?? task.Version).Index >= deploy && !endedBefore.Contains(task.Id);

    /// <summary>The deploy's result does not depend on the lines, so a failure is one of them.</summary>
    private async Task ReadAsync(ServiceTask task)
    {
        var path = EngineClient.Query($"/tasks/{task.Id}/logs", ("stdout", "1"), ("stderr", "1"), ("follow", "1"));
        try
        {
            var service = new ServiceSpec { Name = task.ServiceName, TaskTemplate = task.Spec };
            var masked = new MaskedLines(StoredVariables.ReadMask(call, stack, service, ends.Token));
            await LogLines.ReadAsync(call.Client, path, task.Spec, (kind, bytes) => AddAsync(masked.Decode(kind, bytes)), ends.Token);
        }
        catch (Exception e) when (!ends.IsCancellationRequested
            && e is EngineException or EngineUnreachableException or IOException or InvalidDataException)
        {
            await AddAsync($"(the log cannot be read: {e.Message})");
        }

        Task AddAsync(string line) => lines.Writer.WriteAsync($"{task.ServiceName} | {line.TrimEnd()}", ends.Token).AsTask();
    }
}
