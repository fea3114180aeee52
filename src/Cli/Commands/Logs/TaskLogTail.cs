using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>Reads the last lines of a task's log, for the message about its failure.</summary>
internal static class TaskLogTail
{
    private const int MaxLineLength = 500;

    /// <summary>The task's node may be unreachable, and the verdict must not wait for it.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>If the log cannot be read, the last line says why.</summary>
    /// <param name="service">The service's name and the task's spec.</param>
    internal static async Task<IReadOnlyList<string>> ReadAsync(
        Invocation call, string? stack, ServiceSpec service, TaskId task, CancellationToken stop)
    {
        using var deadline = new Deadline(Timeout, call.Shell.Time, stop);
        var lines = new List<string>();
        var path = EngineClient.Query($"/tasks/{task}/logs", ("stdout", "1"), ("stderr", "1"), ("tail", $"{LogExcerpt.MaxRead}"));
        try
        {
            var masked = new MaskedLines(StoredVariables.ReadMask(call, stack, service, deadline.Token));
            await LogLines.ReadAsync(call.Client, path, service.TaskTemplate, (kind, bytes) =>
            {
                var line = masked.Decode(kind, bytes).TrimEnd();
                lines.Add(line.Length > MaxLineLength ? line[..MaxLineLength] + "…" : line);
                return Task.CompletedTask;
            }, deadline.Token);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return []; // the task never had a container
        }
        catch (Exception e) when (!stop.IsCancellationRequested
            && e is EngineException or EngineUnreachableException or IOException or InvalidDataException or OperationCanceledException)
        {
            lines.Add($"(the log cannot be read: {(deadline.HasPassed ? "its node does not respond" : e.Message)})");
        }

        return LogExcerpt.Select(lines);
    }
}
