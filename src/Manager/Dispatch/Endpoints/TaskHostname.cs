using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Templates;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>Finds the hostname that a task's node gives its container.</summary>
internal static class TaskHostname
{
    /// <summary>The kernel's limit. A container with a longer hostname does not start.</summary>
    private const int MaxLength = 64;

    /// <summary>Without a hostname in its spec, a container has the first digits of its id.</summary>
    private const int IdDigits = 12;

    /// <summary>The characters and steps that one template may cost the dispatch loop.</summary>
    private const int MaxWork = 4096;

    /// <summary>Null if the hostname is invalid, or depends on a container that the node has not reported yet.</summary>
    internal static string? Find(ClusterState state, ServiceTask task)
    {
        if (task.Spec.ContainerSpec?.Hostname is { Length: > 0 } template)
            return Expand(template, state, task) is { Length: > 0 and <= MaxLength } hostname ? hostname : null;
        return task.Status.ContainerStatus?.ContainerId is { Length: >= IdDigits } id ? id[..IdDigits] : null;
    }

    private static string? Expand(string template, ClusterState state, ServiceTask task)
    {
        if (!template.Contains("{{", StringComparison.Ordinal))
            return template;
        if (state.Nodes.GetValueOrDefault(task.NodeId)?.Description is not { } node
            || state.Services.GetValueOrDefault(task.ServiceId) is not { } service)
            return null;
        try
        {
            var context = TaskTemplates.Context(task, service.Spec.Labels, node.Hostname ?? "", node.Platform?.Architecture ?? "");
            return TaskTemplates.Render(template, context, new("hostname", MaxWork, MaxWork));
        }
        catch (TemplateException)
        {
            return null; // the task's node reports an invalid template
        }
    }
}
