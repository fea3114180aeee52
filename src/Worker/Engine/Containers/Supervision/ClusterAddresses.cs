using System.Collections.Immutable;
using System.Net;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>
/// Addresses on the cluster's networks of a container that is not a task. Managers assign them when the container starts. It keeps them
/// while it runs or is to be restarted, so it can start after a reboot even when no manager answers.
/// </summary>
internal sealed class ClusterAddresses(IClusterNetworks cluster, RecordedContainer recorded)
{
    /// <summary>
    /// Fills in the addresses of endpoints on the cluster's networks: those that the container has already, or new ones from a manager.
    /// They are recorded before they are used.
    /// </summary>
    internal async Task<ImmutableArray<EndpointRequest>> FillAsync(ImmutableArray<EndpointRequest> endpoints)
    {
        if (ContainerNetworks.IsTask(recorded.Container.Config))
            return endpoints;
        var addressed = ImmutableArray.CreateBuilder<EndpointRequest>();
        foreach (var endpoint in endpoints)
            addressed.Add(HostNetwork.IsClusterId(endpoint.NetworkId) ? Fill(endpoint, await FindAsync(endpoint)) : endpoint);
        return addressed.ToImmutable();
    }

    /// <summary>
    /// Gives up the container's addresses on the cluster's networks: all of them, when it neither runs nor will be restarted, or that on
    /// one network which it has left.
    /// </summary>
    internal void Release(string? networkId = null)
    {
        var held = recorded.State.Attached;
        var left = networkId is null ? [] : held.Where(a => a.NetworkId != networkId).ToList();
        if (left.Count == held.Count)
            return;
        recorded.Keep(recorded.State with { Attached = left });
        cluster.Changed();
    }

    private static EndpointRequest Fill(EndpointRequest endpoint, StoredAttachment held) => endpoint with
    {
        Address = held.Address.Length == 0 ? null : IPAddress.Parse(held.Address),
        Address6 = held.Address6 is null ? null : IPAddress.Parse(held.Address6),
    };

    private async Task<StoredAttachment> FindAsync(EndpointRequest endpoint)
    {
        if (recorded.State.Attached.FirstOrDefault(a => a.NetworkId == endpoint.NetworkId) is { } held
            && (endpoint.Address is null || endpoint.Address.ToString() == held.Address)
            && (endpoint.Address6 is null || endpoint.Address6.ToString() == held.Address6))
            return held;
        using var given = await cluster.AttachAsync(recorded.Container, endpoint, CancellationToken.None);
        var attachment = new StoredAttachment(endpoint.NetworkId, given.Address, endpoint.Aliases) { Address6 = given.Address6 };
        recorded.Set(
            recorded.State with { Attached = [.. recorded.State.Attached.Where(a => a.NetworkId != endpoint.NetworkId), attachment] });
        return attachment;
    }
}
