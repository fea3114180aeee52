using System.Collections.Frozen;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>Finds the hostname that a task's node gives its container.</summary>
internal static class TaskHostname
{
    /// <summary>The kernel's limit. A container with a longer hostname does not start.</summary>
    private const int MaxLength = 64;

    /// <summary>In characters and in steps. The leader expands the template for every task, so it allows less than a node does.</summary>
    private const int MaxTemplateWork = 4096;

    /// <summary>Null if the hostname is invalid, or depends on a container that the node has not reported yet.</summary>
    internal static string? Find(ClusterState state, ServiceTask task)
    {
        if (task.Spec.ContainerSpec?.Hostname is { Length: > 0 } template)
            return Expand(template, state, task) is { Length: > 0 and <= MaxLength } hostname ? hostname : null;
        return SlotHostnames.Find(task);
    }

    private static string? Expand(string template, ClusterState state, ServiceTask task)
    {
        if (!template.Contains("{{", StringComparison.Ordinal))
            return template;
        if (template.Length > MaxTemplateWork)
            return null;
        var node = state.Nodes.GetValueOrDefault(task.NodeId)?.Description;
        var labels = state.Services.GetValueOrDefault(task.ServiceId)?.Spec.Labels ?? FrozenDictionary<string, string>.Empty;
        var context = TaskTemplates.Context(task, labels, node?.Hostname ?? "", node?.Platform.Architecture ?? "");
        try
        {
            return TaskTemplates.Render(template, context, new("task", MaxTemplateWork, MaxTemplateWork));
        }
        catch (TemplateException)
        {
            return null; // the node rejects the task with the reason, unless the template is only too large for the leader
        }
    }
}
