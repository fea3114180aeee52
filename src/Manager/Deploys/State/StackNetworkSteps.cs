using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Creates, replaces and removes the networks of a stack.</summary>
internal static class StackNetworkSteps
{
    private const string Kind = "network";

    internal static StackChange Put(Draft draft, DeployStack command, NetworkCreateRequest wanted, NetworkId id)
    {
        var isCompose = draft.Has(ApplyChanges.ComposeNetworks) && ComposeNetworks.AreUsedBy(command.Spec);
        if (isCompose)
            wanted = wanted with { Labels = WithDialect(wanted.Labels, Dialect.Compose) };
        if (draft.NetworkNamed(wanted.Name) is not { } existing)
            return Create(draft, wanted, id);
        if (isCompose && ComposeNetworks.IsReplaced(command, existing, wanted))
            return Replace(draft, existing, wanted, id);

        // A name with the stack's prefix is not the file's choice: the deployer of a stack with a shorter name may have taken it.
        var (isOwn, hasOwner) = (StackSteps.InStack(existing.Labels, command.Name), StackNames.FromLabels(existing.Labels) is not null);
        var isShared = isCompose && !isOwn && !(hasOwner && wanted.Name.StartsWith(command.Name + "_", StringComparison.Ordinal));
        if (!isOwn && !isShared)
            draft.Refuse(RefusalKind.Conflict, $"network {wanted.Name} exists and is not part of stack {command.Name}", Where(wanted));
        else if (Difference(existing, isShared ? AsGuest(wanted, existing) : wanted) is { } setting)
            draft.Refuse(RefusalKind.Conflict,
                $"network {wanted.Name} exists with another {setting}: networks can't be changed, remove it first", Where(wanted));
        return new(Kind, wanted.Name, existing.Id.Value, StackAction.Unchanged);
    }

    /// <summary>Gives the stack's own networks the dialect that its services have now.</summary>
    internal static void FollowDialect(Draft draft, string stack)
    {
        var dialects = draft.ServiceIndex.InStack(stack).Select(service => Dialect.Of(service.Spec.Labels)).ToList();
        if (!draft.Has(ClusterCapabilities.NetworkDialects) || dialects.Count == 0)
            return;
        var dialect = dialects.Find(one => one.HasOpenNetworks) ?? dialects[0];
        foreach (var network in draft.Networks.Values.Where(network => StackSteps.InStack(network.Labels, stack)))
        {
            if (Dialect.Of(network.Labels) != dialect)
                draft.Put(network with { Labels = WithDialect(network.Labels, dialect) });
        }
    }

    /// <summary>As in Compose, a network stays for the services of other stacks.</summary>
    /// <param name="before">The state that still has the stack's services.</param>
    internal static IEnumerable<StackChange> Remove(Draft draft, ClusterState before, string stack)
    {
        foreach (var network in draft.Networks.Values.Where(network => StackSteps.InStack(network.Labels, stack)))
        {
            var mayStay = draft.Has(ApplyChanges.ComposeNetworks) && ComposeNetworks.Contains(before, network);
            if (mayStay && ComposeNetworks.ListServices(draft.State, network).Any())
                continue;
            NetworkSteps.Remove(draft, new(network.Id) { At = draft.At });
            yield return new(Kind, network.Name, network.Id.Value, StackAction.Removed);
        }
    }

    private static StackChange Create(Draft draft, NetworkCreateRequest wanted, NetworkId id)
    {
        NetworkSteps.Create(draft, id, wanted, Where(wanted));
        return new(Kind, wanted.Name, id.Value, StackAction.Created);
    }

    /// <summary>
    /// The present network stays under another name, because running tasks and the stack's earlier versions have its id. A file that
    /// returns to its subnet gets it back.
    /// </summary>
    private static StackChange Replace(Draft draft, Network present, NetworkCreateRequest wanted, NetworkId id)
    {
        var prefix = $"{wanted.Name}.former-";
        var former = draft.Networks.Values.Where(network => network.Name.StartsWith(prefix, StringComparison.Ordinal))
            .Where(network => StackNames.FromLabels(network.Labels) == StackNames.FromLabels(present.Labels))
            .FirstOrDefault(network => ComposeNetworks.HasSubnets(network, wanted) && HasSettings(network, wanted));
        draft.Put(present with { Name = prefix + present.Id.Value });
        if (former is null)
            return Create(draft, wanted, id);
        draft.Put(former with { Name = wanted.Name });
        return new(Kind, wanted.Name, former.Id.Value, StackAction.Created);
    }

    private static bool HasSettings(Network network, NetworkCreateRequest wanted) => Difference(network, wanted) is null
        && NetworkFamilies.From(network).SequenceEqual(NetworkFamilies.From(wanted))
        && network.Options.Where(option => option.Key != VxlanId.Option).ToHashSet().SetEquals(wanted.Options);

    private static SortedDictionary<string, string> WithDialect(IReadOnlyDictionary<string, string> labels, Dialect dialect) =>
        new(labels.ToDictionary(), StringComparer.Ordinal) { [Dialect.Label] = dialect.Name };

    /// <summary>Two files need not agree on the settings that their services cannot notice: bridge and overlay mean the same.</summary>
    private static NetworkCreateRequest AsGuest(NetworkCreateRequest wanted, Network existing) => wanted with
    {
        Attachable = existing.Attachable,
        Driver = DirectNetworks.Contains(wanted) || DirectNetworks.Contains(existing) ? wanted.Driver : existing.Driver,
    };

    private static string Where(NetworkCreateRequest wanted) => $"networks.{wanted.Name}";

    private static string? Difference(Network existing, NetworkCreateRequest wanted)
    {
        var driver = string.IsNullOrEmpty(wanted.Driver) ? "overlay" : wanted.Driver;
        if (existing.Driver != driver)
            return "driver";
        if (driver == MacvlanOptions.Driver && (MacvlanOptions.ParentOf(existing.Options), MacvlanOptions.ModeOf(existing.Options))
            != (MacvlanOptions.ParentOf(wanted.Options), MacvlanOptions.ModeOf(wanted.Options)))
            return "parent or mode";
        if (existing.Internal != wanted.Internal)
            return "setting of internal";
        if (existing.Attachable != wanted.Attachable)
            return "setting of attachable";
        var given = wanted.Ipam is { Config: [var first, ..] } ? first.Subnet : null;
        if (IpSubnet.Parse(given) is { IsV6: true } subnet)
            given = subnet.ToString(); // the form in which it is stored
        return given is not null && existing.Ipam.Config.All(c => c.Subnet != given) ? "subnet" : null;
    }
}
