using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Decides what becomes of a node that another server replaces, and what that costs.</summary>
/// <param name="Stranded">The services whose constraints admit only the old node.</param>
/// <param name="OnlyCopies">The volumes whose data is only on the old node, which is down.</param>
internal sealed record NodeReplacePlan(Node Old, IReadOnlyList<string> Stranded, IReadOnlyList<string> OnlyCopies)
{
    internal bool IsAlive => Old.Status.State == NodeState.Ready;

    /// <summary>The volumes of a running node that no task takes along to another one.</summary>
    internal IReadOnlyList<string> Unmounted { get; private init; } = [];

    /// <summary>The paths of the old node with which services stay.</summary>
    internal IReadOnlyList<string> Paths { get; private init; } = [];

    internal string Name => SurveyedNode.NameOf(Old);

    internal string Steps => (IsAlive, Old.Spec.Role) switch
    {
        (true, _) => $"Then move the tasks and volumes of {Name} away, and remove it from the cluster. Its disk is not changed.",
        (_, NodeRole.Manager) => $"{Name} is down. Demote it first, and remove it after the join.",
        _ => $"{Name} is down. Remove it after the join.",
    };

    internal IEnumerable<string> Warnings => Stranded
        .Select(service => $"service {service} may run only on {Name}: change its constraint, or it stays down")
        .Concat(Paths.Select(path => $"the path {path} has its files only on {Name}, so that node is removed only with --force"))
        .Concat(Unmounted.Select(volume => $"volume {volume} is only on {Name}, and no service mounts it: "
            + "move it (orch volume move) or remove it (orch volume rm)"))
        .Concat(OnlyCopies.Select(volume => $"volume {volume} has its data only on {Name}, so that node is removed only with --force. To "
            + $"restore from a backup: orch volume restore {volume}"));

    /// <param name="hostname">The host name of the new server.</param>
    internal static NodeReplacePlan Create(Node old, string hostname, IEnumerable<Service> services, IReadOnlyList<OwnedVolume> volumes)
    {
        List<string> lost = [$"node.id=={old.Id.Value}"];
        if (!string.Equals(old.Description?.Hostname, hostname, StringComparison.OrdinalIgnoreCase))
            lost.Add($"node.hostname=={old.Description?.Hostname}");
        var stranded = services.Where(service => (service.Spec.TaskTemplate.Placement?.Constraints ?? [])
            .Any(constraint => lost.Contains(constraint.Replace(" ", "", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase)));
        var data = volumes.WithData().ToList();
        var only = data.Where(volume => old.Status.State != NodeState.Ready && volume.Standbys.Count == 0);
        var unmounted = from volume in data
                        where old.Status.State == NodeState.Ready && volume.Move is null
                        from name in volume.OnlyOn(old.Id)
                        where name != volume.Name || !volume.IsUsed
                        select name;
        return new(old, [.. stranded.Select(service => service.Spec.Name)], [.. only.SelectMany(volume => volume.OnlyOn(old.Id))])
        {
            Unmounted = [.. unmounted],
            Paths = [.. volumes.Where(volume => volume.Primary == old.Id).Select(volume => volume.NodePath).OfType<string>()],
        };
    }
}
