using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The properties of a service of Compose's dialect on which its names depend.</summary>
/// <param name="FirstReplica">The name <c>PROJECT-SERVICE-1</c>.</param>
/// <param name="FixedNetworks">The networks on which the service's name is its fixed address, and not the virtual one.</param>
internal sealed record ComposeNaming(bool IsCompose, string? FirstReplica, bool IsSingle, IReadOnlyList<string> FixedNetworks)
{
    internal static ComposeNaming None { get; } = new(IsCompose: false, null, IsSingle: false, []);

    /// <param name="backends">Without any, the name has the virtual address: a task stops only when no name leads to it.</param>
    internal static ComposeNaming From(Service? service, int backends)
    {
        if (service is not { Spec: var spec } || !Dialect.Of(spec.Labels).HasComposeNames)
            return None;
        var withFixed = spec.TaskTemplate.Networks.Where(network => backends > 0 && KeptAddresses.HasFixed(network));
        return new(
            IsCompose: true, TaskNames.FindNumbered(spec.Name, spec.Labels, 1), !spec.Mode.IsGlobal && SlotVolumes.IsSingle(service),
            [.. withFixed.Select(network => network.Target)]);
    }

    /// <summary>The name of an only replica is a name of its service, so its address stays through restarts, as in Compose.</summary>
    internal List<string> AddTo(List<string> names) => IsSingle && FirstReplica is not null ? [.. names, FirstReplica] : names;

    public bool Equals(ComposeNaming? other) => other is not null && FixedNetworks.SequenceEqual(other.FixedNetworks)
        && (IsCompose, FirstReplica, IsSingle) == (other.IsCompose, other.FirstReplica, other.IsSingle);

    public override int GetHashCode() => HashCode.Combine(IsCompose, FirstReplica, IsSingle);
}
