using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The status texts of <c>docker ps</c> (moby <c>State.String</c>).</summary>
internal static class StatusText
{
    internal static string Format(
        ContainerStatus status, int exitCode, DateTimeOffset? startedAt, DateTimeOffset? finishedAt, DateTimeOffset now) =>
        status switch
        {
            ContainerStatus.Created => "Created",
            ContainerStatus.Running => "Up " + HumanDuration.Format(now - (startedAt ?? now)),
            ContainerStatus.Restarting => $"Restarting ({exitCode}) {HumanDuration.Format(now - (finishedAt ?? now))} ago",
            ContainerStatus.Removing => "Removal In Progress",
            ContainerStatus.Dead => "Dead",
            ContainerStatus.Exited => $"Exited ({exitCode}) {HumanDuration.Format(now - (finishedAt ?? now))} ago",
            _ => throw new System.Diagnostics.UnreachableException(),
        };
}
