using System.Globalization;
using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>Finds the hostname that a task's node gives its container.</summary>
internal static class TaskHostname
{
    /// <summary>The kernel's limit. A container with a longer hostname does not start.</summary>
    private const int MaxLength = 64;

    /// <summary>Without a hostname in its spec, a container has the first digits of its id.</summary>
    private const int IdDigits = 12;

    /// <summary>Null if the hostname is invalid, or depends on a container that the node has not reported yet.</summary>
    internal static string? Find(ClusterState state, ServiceTask task)
    {
        if (task.Spec.ContainerSpec?.Hostname is { Length: > 0 } template)
            return Expand(template, state, task) is { Length: > 0 and <= MaxLength } hostname ? hostname : null;
        return task.Status.ContainerStatus?.ContainerId is { Length: >= IdDigits } id ? id[..IdDigits] : null;
    }

    private static string? Expand(string template, ClusterState state, ServiceTask task)
    {
        var (result, at) = (new StringBuilder(), 0);
        foreach (var (start, end, name) in TaskPlaceholders.Find(template))
        {
            var slot = task.Slot > 0 ? task.Slot.ToString(CultureInfo.InvariantCulture) : task.NodeId.Value;
            result.Append(template, at, start - at).Append(name switch
            {
                ".Service.ID" => task.ServiceId.Value,
                ".Service.Name" => task.ServiceName,
                ".Node.ID" => task.NodeId.Value,
                ".Node.Hostname" => state.Nodes.GetValueOrDefault(task.NodeId)?.Description?.Hostname,
                ".Task.ID" => task.Id.Value,
                ".Task.Name" => $"{task.ServiceName}.{slot}.{task.Id}",
                ".Task.Slot" => slot,
                _ => state.Services.GetValueOrDefault(task.ServiceId)?.Spec.Labels
                    .GetValueOrDefault(TaskPlaceholders.ParseLabel(name) ?? ""),
            });
            if (result.Length > MaxLength)
                return null;
            at = end;
        }

        return result.Append(template.AsSpan(at)).ToString();
    }
}
