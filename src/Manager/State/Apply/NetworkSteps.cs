using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that create, allocate and remove networks.</summary>
internal static class NetworkSteps
{
    internal static void Create(Draft draft, NetworkId id, NetworkCreateRequest spec, string where = "")
    {
        if (draft.NetworkNamed(spec.Name) is not null)
            draft.Refuse(RefusalKind.Conflict, $"network with name {spec.Name} already exists", where);
        var ingress = spec.Ingress && draft.Has(ApplyChanges.CustomIngress);
        if (ingress && draft.Networks.Values.FirstOrDefault(n => n.Ingress) is { } present)
            draft.Refuse(RefusalKind.Conflict, $"Ingress network ({present.Name}) is already present", where);
        foreach (var given in Subnets(spec.Ipam))
        {
            var overlapping = draft.Networks.Values.Concat(draft.LeavingNetworks.Values)
                .FirstOrDefault(n => Subnets(n.Ipam).Any(s => s.Overlaps(given)));
            if (overlapping is not null)
                draft.Refuse(RefusalKind.Conflict, $"subnet {given} overlaps with network {overlapping.Name}", where);
        }

        if (draft.Refused is not null)
            return;
        var hasIpv6 = spec.EnableIpv6 == true && draft.Has(ApplyChanges.Ipv6Allocation);
        draft.Put(new Network
        {
            Id = id,
            Name = spec.Name,
            Created = draft.At,
            Driver = string.IsNullOrEmpty(spec.Driver) ? "overlay" : spec.Driver,
            EnableIpv4 = !hasIpv6 || spec.EnableIpv4 != false,
            EnableIpv6 = hasIpv6,
            Internal = spec.Internal,
            Attachable = spec.Attachable,
            Ingress = ingress,
            ConfigFrom = spec.ConfigFrom is { Network.Length: > 0 } && draft.Has(ApplyChanges.ConfigFrom) ? spec.ConfigFrom : null,
            Ipam = spec.Ipam ?? new(),
            Options = spec.Options,
            Labels = spec.Labels,
        });
    }

    internal static void Remove(Draft draft, RemoveNetwork command)
    {
        if (!draft.Networks.TryGetValue(command.Id, out var network))
        {
            draft.Refuse(RefusalKind.NotFound, $"network {command.Id} not found");
            return;
        }

        if (network.Ingress && !draft.Has(ApplyChanges.CustomIngress))
            draft.Refuse(RefusalKind.Conflict, "network ingress carries the cluster's published ports and can't be removed");
        else if (network.Ingress)
            RefuseWhilePublished(draft, network);
        foreach (var service in draft.Services.Values.Where(
            s => !s.PendingDelete && s.Spec.TaskTemplate.Networks.Any(n => n.Target == command.Id.Value)))
            draft.Refuse(RefusalKind.Conflict, $"network {network.Name} is in use by service {service.Spec.Name}");
        foreach (var attachment in draft.Attachments.Values.Where(a => a.Container.NetworkId == command.Id && a.Given.Problem is null))
            draft.Refuse(RefusalKind.Conflict, $"network {network.Name} is in use by {Describe(draft, attachment)}");
        if (draft.Refused is not null)
            return;

        // The API no longer shows the network, but it stays reserved until no task uses it.
        draft.Remove(StoredKinds.Networks, command.Id);
        draft.Put(StoredKinds.LeavingNetworks, network);
    }

    /// <summary>No list of a stack's tasks has the container of a one-off command.</summary>
    private static string Describe(Draft draft, Attachment attachment) =>
        draft.Has(ApplyChanges.Releases) && attachment.Container.Name.Split(".run.") is [var service, _]
            ? $"{attachment.Describe(draft.Nodes)}, a command of \"orch service run {service}\": end that command first"
            : attachment.Describe(draft.Nodes);

    internal static void Allocate(Draft draft, AllocateNetwork command)
    {
        if (!draft.Networks.TryGetValue(command.Id, out var network))
            return;
        var given = network with { Ipam = network.Ipam with { Config = command.Config } };
        draft.Put(command.Vxlan == 0 ? given : VxlanId.Give(given, command.Vxlan));
    }

    internal static void Delete(Draft draft, DeleteNetworks command)
    {
        foreach (var id in command.Ids)
        {
            if (draft.Tasks.IndexFor(id).Count == 0)
                draft.Remove(StoredKinds.LeavingNetworks, id);
        }
    }

    private static void RefuseWhilePublished(Draft draft, Network ingress)
    {
        // Clients match Docker's words, which lack the name. Released managers store the refusal with it.
        var subject = draft.Has(ApplyChanges.IngressRefusals) ? "ingress network" : $"ingress network {ingress.Name}";
        foreach (var service in draft.Services.Values.Where(
            s => !s.PendingDelete && (MeshAddress.HasMeshPort(s) || (draft.Has(ApplyChanges.Routes)
                && s.Spec.TaskTemplate.Networks.Count == 0 && draft.State.RouteIndex.Forwards(s.Id)))))
            draft.Refuse(RefusalKind.Conflict, $"{subject} cannot be removed because service {service.Spec.Name} depends on it");
    }

    internal static IEnumerable<IpSubnet> Subnets(Ipam? ipam) =>
        (ipam?.Config ?? []).Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>();
}
