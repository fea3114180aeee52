using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Backups;

/// <summary>A running container that has mounted a volume.</summary>
internal sealed record HookTask(string Id, IReadOnlyDictionary<string, string> Labels, bool Writes);

/// <summary>Chooses the task in which a command of a backup runs. The order in which services were created plays no part.</summary>
internal static class HookTaskPlan
{
    /// <summary>Null if none fits. A reader fits only if it is named, or is the volume's only user.</summary>
    /// <param name="service">Its name, with or without the prefix of its stack; null: any that writes the volume.</param>
    internal static string? Choose(IEnumerable<HookTask> running, IReadOnlyList<VolumeUser> users, string? service) => (
        from task in running
        let name = task.Labels.GetValueOrDefault(TaskLabels.ServiceName)
        where users.Any(user => user.ServiceId.Value == task.Labels.GetValueOrDefault(TaskLabels.ServiceId))
        where service is null
            ? task.Writes || users.Count == 1
            : name == service || name == $"{task.Labels.GetValueOrDefault(StackSpec.NamespaceLabel)}_{service}"
        select (name, task.Id)).OrderBy(task => task.name, StringComparer.Ordinal).Select(task => task.Id).FirstOrDefault();
}
