namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The labels that mark a task's container, the same as Swarm's.</summary>
internal static class TaskLabels
{
    internal const string Task = "com.docker.swarm.task";
    internal const string TaskId = "com.docker.swarm.task.id";
    internal const string TaskName = "com.docker.swarm.task.name";
    internal const string NodeId = "com.docker.swarm.node.id";
    internal const string ServiceId = "com.docker.swarm.service.id";
    internal const string ServiceName = "com.docker.swarm.service.name";

    /// <summary>orch's own, on the container of a job's task.</summary>
    internal const string JobIteration = "com.docker.swarm.task.iteration";

    /// <summary>orch's own, if the slot's last tasks have failed: their number.</summary>
    internal const string EarlierFailures = "com.docker.swarm.task.earlier-failures";

    /// <summary>
    /// orch's own, on the container of a one-off command. Its value is the container's own name, so that an image that was committed from
    /// the container marks no other one.
    /// </summary>
    internal const string OneOff = "orch.one-off";

    /// <summary>orch's own, in a preview. Its value is the task's id or the one-off command's name, for the same reason.</summary>
    internal const string Preview = "orch.preview";

    internal static bool IsPreview(StoredContainer container) =>
        container.Config.Labels.TryGetValue(Preview, out var owner)
        && (owner == container.Name || owner == container.Config.Labels.GetValueOrDefault(TaskId));

    /// <summary>It compares the name, because an image that was committed from a task's container passes the labels on.</summary>
    internal static bool IsTask(StoredContainer container) => container.Config.Labels.GetValueOrDefault(TaskName) == container.Name;

    internal static bool IsOneOff(StoredContainer container) => container.Config.Labels.GetValueOrDefault(OneOff) == container.Name;
}
