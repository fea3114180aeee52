using System.Runtime.CompilerServices;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Writes the managers' decisions into a task's template, where the nodes look for them.</summary>
/// <remarks>Tasks share their template, so they share the result, too.</remarks>
internal sealed class AssignedSpecs
{
    private readonly ConditionalWeakTable<TaskSpec, TaskSpec> pinned = [];
    private readonly ConditionalWeakTable<TaskSpec, TaskSpec> withoutCheck = [];

    internal ServiceTask Complete(ClusterState state, ServiceTask task)
    {
        if (IsUnchecked(state, task))
            return task with { Spec = withoutCheck.GetValue(task.Spec, static spec => DisableHealthCheck(spec.WithPinnedImage())) };
        return task.Spec.ImageDigest is null
            ? task
            : task with { Spec = pinned.GetValue(task.Spec, static spec => spec.WithPinnedImage()) };
    }

    /// <summary>
    /// An image's health check is that of its server, and would kill a job that takes long. A migration often shares the server's
    /// section of the file, so its own check does not count either.
    /// </summary>
    private static bool IsUnchecked(ClusterState state, ServiceTask task) => task.Spec.ContainerSpec is { } container
        && ((task.JobIteration is not null && container.Healthcheck is null or { Test.Count: 0, Interval.Ticks: 0 })
            || (state.Services.TryGetValue(task.ServiceId, out var service) && Migrations.IsRecorded(service)));

    private static TaskSpec DisableHealthCheck(TaskSpec spec) =>
        spec with { ContainerSpec = spec.ContainerSpec! with { Healthcheck = new() { Test = ["NONE"] } } };
}
