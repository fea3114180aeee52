using System.Net;
using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Joining;

/// <summary>Makes the identity of a manager that becomes the only manager of its cluster (<c>--force-new-cluster</c>).</summary>
internal static class ForceNewClusterPlan
{
    /// <param name="addresses">This host's addresses by interface.</param>
    /// <exception cref="ApiException">Every problem of the request.</exception>
    internal static NodeIdentity Make(
        NodeIdentity own, SwarmInitRequest request, IReadOnlyList<(string Interface, IPAddress Address)> addresses)
    {
        var problems = new List<Problem>();
        if (request.ListenAddr is { Length: > 0 } listen && listen != ClusterEndpoints.DefaultListen && listen != own.ListenAddr)
            problems.Add(new("ListenAddr", $"'{listen}': the cluster port stays at {own.ListenAddr}"));
        var endpoints = request.AdvertiseAddr is null or ""
            ? new ClusterEndpoints(IPEndPoint.Parse(own.ListenAddr), own.Address, own.ClusterAddr)
            : ClusterEndpoints.Read(own.ListenAddr, request.AdvertiseAddr, addresses, usual: null, problems);
        if (endpoints is not null && !endpoints.Listen.Equals(IPEndPoint.Parse(own.ListenAddr)))
            problems.Add(new("AdvertiseAddr", $"'{request.AdvertiseAddr}' is IPv6, and the cluster port stays at {own.ListenAddr}"));
        if (problems.Count > 0 || endpoints is null)
            throw new ApiException(400, string.Join("; ", problems), problems);
        return own with
        {
            Address = endpoints.Address,
            AddressLink = endpoints.Address == own.Address ? own.AddressLink : "",
            NamedAddress = request.AdvertiseAddr is null or "" ? own.NamedAddress : null,
            ClusterAddr = endpoints.Advertised,
            Managers = [new() { NodeId = own.NodeId, Address = endpoints.Advertised, Member = own.Member }],
            ForceNewCluster = true,
        };
    }
}
