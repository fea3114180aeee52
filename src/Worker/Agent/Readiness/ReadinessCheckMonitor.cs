using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Worker.Agent.Readiness;

/// <summary>Runs the readiness check of a started task, one probe at a time.</summary>
internal static class ReadinessCheckMonitor
{
    /// <summary>Reports each new verdict. Ends when the container has ended, or at once if the task has no check.</summary>
    internal static Task WatchAsync(
        TaskRunnerServices services, TaskAssignment task, ReadinessVerdict known, Func<ReadinessVerdict, Task> report,
        CancellationToken stop)
    {
        if (task.Task.Spec.ContainerSpec?.Orch?.Readiness is not { } asked)
            return Task.CompletedTask;
        var (check, history, began) = (ReadinessCheckPlan.WithDefaults(asked), new ReadinessHistory(known), services.Time.GetTimestamp());
        return services.Work.UntilDoneAsync($"checking the readiness of task {task.Task.Id}", async () =>
        {
            while (await services.Executor.ProbeAsync(task, check, stop) is { } result)
            {
                var before = history.Verdict;
                history = ReadinessCheckPlan.After(check, history, result.FailureOutput, services.Time.GetElapsedTime(began));
                if (history.Verdict != before)
                    await report(history.Verdict);
                await Task.Delay(ReadinessCheckPlan.NextProbeDelay(check, history).Clamp(), services.Time, stop);
            }
        }, stop);
    }
}
