using System.Collections.Immutable;
using System.Net;
using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Joining;

/// <summary>A checked request to join a cluster.</summary>
/// <param name="Remotes">The managers to ask, each as text and as an address.</param>
internal sealed record SwarmJoinPlan(
    ImmutableArray<(string Text, EndPoint Address)> Remotes, JoinToken Token, ClusterEndpoints Endpoints, NodeAvailability Availability)
{
    /// <summary>The node's identity once a manager has admitted it.</summary>
    /// <param name="number">A new member number, which the node uses if it is a manager.</param>
    internal NodeIdentity Identity(JoinedNode joined, ulong number) => new()
    {
        NodeId = joined.Credentials.NodeId,
        ClusterId = joined.Credentials.ClusterId,
        Address = Endpoints.Address,
        ListenAddr = Endpoints.Listen.ToString(),
        ClusterAddr = Endpoints.Advertised,
        DataPathAddr = Endpoints.DataPath,
        IsAddressNamed = Endpoints.IsNamed,
        Worker = joined.Credentials.Role == NodeRole.Worker,
        Joined = true,
        Member = joined.Credentials.Role == NodeRole.Manager ? number : null,
        Managers = joined.Managers,
    };

    /// <param name="addresses">This host's addresses by interface.</param>
    /// <param name="toward">Returns the address that this host uses to reach another one. It is the default for the advertised
    /// address.</param>
    /// <exception cref="ApiException">Every problem of the request.</exception>
    internal static SwarmJoinPlan Make(
        SwarmJoinRequest request, IReadOnlyList<(string Interface, IPAddress Address)> addresses, Func<EndPoint, IPAddress?> toward)
    {
        var remotes = ReadRemotes(request, out var problems);
        JoinToken? token = null;
        if (request.JoinToken is null or "")
            problems.Add(new("JoinToken", "a join token is necessary: run \"orch swarm join-token worker\" on a manager to get it"));
        else if (!JoinToken.TryParse(request.JoinToken, out token))
            problems.Add(new("JoinToken", "invalid join token: expected the form SWMTKN-1-DIGEST-SECRET, as \"orch swarm join-token worker\" prints it on a manager"));
        var availability = SwarmInitPlan.ReadAvailability(request.Availability, problems);
        var endpoints = ClusterEndpoints.Read(
            request.ListenAddr, request.AdvertiseAddr, addresses, remotes.Length > 0 ? toward(remotes[0].Address) : null, problems);
        var dataPath = ClusterEndpoints.ReadDataPath(request.DataPathAddr, addresses, problems);
        return problems.Count > 0 || endpoints is null || token is null
            ? throw new ApiException(400, string.Join("; ", problems), problems)
            : new(remotes, token, endpoints with { DataPath = dataPath }, availability);
    }

    /// <summary>The managers that the request names, each as text and as an address.</summary>
    internal static ImmutableArray<(string Text, EndPoint Address)> ReadRemotes(SwarmJoinRequest request, out List<Problem> problems)
    {
        problems = [];
        var remotes = ImmutableArray.CreateBuilder<(string, EndPoint)>();
        foreach (var text in request.RemoteAddrs.SelectMany(
            a => a.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)))
        {
            if (ClusterEndpoints.Parse(text) is { } address)
                remotes.Add((text, address));
            else
                problems.Add(new("RemoteAddrs", $"'{text}' is not a manager's address such as 192.0.2.1:2377"));
        }

        if (remotes.Count == 0 && problems.Count == 0)
            problems.Add(new("RemoteAddrs", "give the address of at least one manager"));
        return remotes.ToImmutable();
    }
}
