using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Templates;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Finds the volumes of a node that a service would mount there, whether it has a task at present or not.</summary>
internal static class MountedVolumeNames
{
    private const int MaxTemplateWork = 4096;

    /// <summary>A slot whose digits mark the slot's position in a rendered name.</summary>
    private const int SampleSlot = 1_987_654_320;

    /// <summary>The previous specs count too, for a rollback. It passes over all services, once for each prune.</summary>
    internal static IEnumerable<string> Select(ClusterState state, NodeId node, IEnumerable<string> names)
    {
        var patterns = ListPatterns(state, node, service => [service.Spec, service.PreviousSpec]);
        return names.Where(name => patterns.Exists(pattern => Matches(name, pattern.Parts)));
    }

    /// <summary>The volumes on this node that the present specs would mount. It passes over all services, once for each request.</summary>
    internal static IEnumerable<(string Volume, Service Service)> ListUses(ClusterState state, NodeId node, IEnumerable<string> names)
    {
        var patterns = ListPatterns(state, node, service => [service.Spec]);
        return from name in names
               from pattern in patterns
               where Matches(name, pattern.Parts) && !HasDataElsewhere(state, pattern.Service, name, node)
               select (name, pattern.Service);
    }

    /// <summary>The node's volume is then a leftover that only has the same name.</summary>
    private static bool HasDataElsewhere(ClusterState state, Service service, string name, NodeId node)
    {
        if (!state.Volumes.TryGetValue(name, out var record) || record.Primary == node)
            return false;
        return record.HasLivePrimary(state) && record.Services.Contains(service.Id);
    }

    private static List<(Service Service, string[] Parts)> ListPatterns(
        ClusterState state, NodeId node, Func<Service, ServiceSpec?[]> specsOf) =>
    [
        .. from service in state.Services.Values
           where !service.PendingDelete
           from spec in specsOf(service).OfType<ServiceSpec>()
           from mount in VolumeMounts.All(spec.TaskTemplate)
           let rendered = Render(mount.Source ?? "", service, state.Nodes.GetValueOrDefault(node) ?? new() { Id = node })
           where rendered is not null
           select (service, rendered.Split($"{SampleSlot}")),
    ];

    /// <param name="parts">The text around the slot's number, which is the same at each of its positions.</param>
    private static bool Matches(string name, string[] parts)
    {
        if (parts.Length == 1)
            return name == parts[0];
        var digits = (name.Length - parts.Sum(part => part.Length)) / (parts.Length - 1);
        return digits > 0 && name.Substring(parts[0].Length, digits) is var slot && slot.All(char.IsAsciiDigit)
            && name == string.Join(slot, parts);
    }

    private static string? Render(string source, Service service, Node node)
    {
        if (!source.Contains("{{", StringComparison.Ordinal))
            return source;
        var task = new ServiceTask
        {
            Id = new("@"), Spec = new(), ServiceId = service.Id, ServiceName = service.Spec.Name, NodeId = node.Id,
            Slot = service.Spec.Mode.IsGlobal ? 0 : SampleSlot,
        };
        var host = node.Description ?? new();
        try
        {
            var context = TaskTemplates.Context(task, service.Spec.Labels, host.Hostname, host.Platform.Architecture);
            return TaskTemplates.Render(source, context, new("task", MaxTemplateWork, MaxTemplateWork));
        }
        catch (TemplateException)
        {
            return null; // the node rejects such a task, so it has no volume
        }
    }
}
