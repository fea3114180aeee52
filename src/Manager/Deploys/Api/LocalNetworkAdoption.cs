using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>
/// Turns the bridge networks of this host that a Compose file names as external into networks of the cluster. The deploy's own entry
/// creates them, and they belong to no stack.
/// </summary>
internal sealed class LocalNetworkAdoption(IHostNetworks host)
{
    private readonly List<(NetworkId Id, NetworkCreateRequest Spec)> adopted = [];

    /// <summary>Adds such networks to the request. Nothing is changed yet.</summary>
    /// <exception cref="ApiException">A container runs on one of them.</exception>
    internal async Task<Warned<StackSpec>> AddAsync(ClusterState state, StackSpec spec, CancellationToken stop)
    {
        if (!ComposeNetworks.AreUsedBy(spec))
            return new(spec, []);
        var missing = spec.Services.SelectMany(service => service.TaskTemplate.Networks, (_, attached) => attached.Target)
            .Except(spec.Networks.Select(network => network.Name), StringComparer.Ordinal)
            .Where(name => state.NetworkNamed(name) is null && !PredefinedNetworks.IsReserved(name)).ToList();
        var local = missing.Count == 0 ? [] : await host.ListAsync(stop);
        foreach (var network in local.Where(network => network is { Driver: "bridge", ConfigFrom: null } && missing.Contains(network.Name)))
        {
            if (await host.ContainersAsync(network.Id, stop) is { Count: > 0 } running)
            {
                var message = $"network {network.Name} exists only on this host, and cannot become a network of the cluster while "
                    + $"containers run on it: stop {string.Join(", ", running.Values.Select(one => one.Name))} for this deploy";
                throw ClusterAccess.Refused(new(RefusalKind.Conflict, [new("", message)]));
            }

            adopted.Add((network.Id, Describe(network)));
        }

        return new(
            spec with { Networks = [.. spec.Networks, .. adopted.Select(one => ForCluster(one.Spec))] },
            [.. adopted.Select(one => $"network {one.Spec.Name} of this host becomes a network of the cluster")]);
    }

    /// <summary>The host's networks go first, because their successors may need their subnets. A refused deploy puts them back.</summary>
    internal async Task<StackReply> ProposeAsync(PlannedRequest planned, CancellationToken stop)
    {
        if (adopted.Count == 0)
            return await planned.ProposeStackAsync();
        await planned.DryRunAsync();
        var removed = new List<NetworkCreateRequest>();
        try
        {
            foreach (var (id, spec) in adopted)
            {
                await host.RemoveAsync(id, stop);
                removed.Add(spec);
            }

            return await planned.ProposeStackAsync();
        }
        catch (ApiException)
        {
            foreach (var spec in removed)
                await host.CreateAsync(spec, stop);
            throw;
        }
    }

    private static NetworkCreateRequest ForCluster(NetworkCreateRequest local) => local with { Driver = "overlay", Attachable = true };

    /// <summary>A subnet that the host has chosen is left out, because other nodes choose the same ones for themselves.</summary>
    private NetworkCreateRequest Describe(Network network) => new()
    {
        Name = network.Name, Driver = network.Driver, Internal = network.Internal, Attachable = network.Attachable,
        EnableIpv4 = network.EnableIpv4, EnableIpv6 = network.EnableIpv6, Ipam = host.FindRequestedIpam(network.Id),
        Options = network.Options, Labels = network.Labels,
    };
}
