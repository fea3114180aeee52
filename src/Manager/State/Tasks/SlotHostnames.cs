using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>
/// The host names that slots keep, because programs such as RabbitMQ name their data after the host. A name follows from the service's name
/// and the slot, so it outlasts the service and the cluster, as volumes do. A slot that has run with its container's id keeps that name.
/// </summary>
/// <remarks>Apply stores the results, so a change of these rules needs a capability.</remarks>
internal static class SlotHostnames
{
    internal static bool IsKept(Service service, ServiceTask task) =>
        ComposeRules.KeepsIdentity(service.Spec.Labels, task) && HasDefault(task.Spec);

    /// <param name="slot">The other tasks of the new task's slot.</param>
    internal static string Choose(Service service, ServiceTask task, IEnumerable<ServiceTask> slot) =>
        FindRecorded(service, task) ?? (FindBearer(slot) is { } bearer ? Find(bearer)! : Derive(service, task));

    /// <summary>The record that the service needs once these tasks are deleted; null if the slot's name is not lost with them.</summary>
    internal static InheritedHostname? FindLost(Service service, IEnumerable<ServiceTask> slot, IReadOnlySet<TaskId> deleted)
    {
        if (FindBearer(slot) is not { } bearer || !deleted.Contains(bearer.Id))
            return null;
        var name = Find(bearer)!;
        return FindRecorded(service, bearer) is not null || name == Derive(service, bearer) ? null : new(KeyOf(bearer), name);
    }

    /// <summary>The host name of a task whose template states none; null until its node has reported the container.</summary>
    internal static string? Find(ServiceTask task) => task.SlotHostname
        ?? (task.Status.ContainerStatus?.ContainerId is { Length: >= TaskNames.HostnameDigits } id ? id[..TaskNames.HostnameDigits] : null);

    /// <summary>Of tasks with names of their own, the one that served last counts: the newest may be that of a failed update.</summary>
    private static ServiceTask? FindBearer(IEnumerable<ServiceTask> slot) =>
        slot.Where(task => HasDefault(task.Spec) && Find(task) is not null).MaxBy(
            task => (task.SlotHostname is not null, task.RunningSince ?? DateTimeOffset.MinValue, task.CreatedAt));

    private static string? FindRecorded(Service service, ServiceTask task) =>
        service.InheritedHostnames?.FirstOrDefault(known => known.Slot == KeyOf(task))?.Hostname;

    private static string Derive(Service service, ServiceTask task) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{service.Spec.Name}.{KeyOf(task)}")))[..TaskNames.HostnameDigits];

    private static string KeyOf(ServiceTask task) => task.Slot > 0 ? task.Slot.ToString(CultureInfo.InvariantCulture) : task.NodeId.Value;

    /// <summary>A container with its node's network or UTS namespace has the node's name.</summary>
    private static bool HasDefault(TaskSpec template) => template.ContainerSpec is { Hostname: null or "", Orch: not { UtsMode: "host" } }
        && !template.Networks.Any(network => network.Target == "host");
}
