using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>
/// Calls to the registries of other nodes. A node that does not respond, or responds with an error, is an <see cref="IOException"/> with a
/// message.
/// </summary>
public interface IRegistryPeers
{
    /// <summary>Reads content that the node has, from a position on; null: the node does not have it.</summary>
    Task<Stream?> ReadAsync(RegistryNode node, string digest, long from, CancellationToken stop);

    /// <summary>Completes when the node has all of the content on its disk.</summary>
    Task KeepAsync(RegistryNode node, ReplicateRequest request, CancellationToken stop);

    /// <summary>Passes a client's call for a mirrored image on to the node. The caller disposes the response.</summary>
    /// <param name="range">The part of the content that the client asks for; null: all.</param>
    Task<HttpResponseMessage> MirrorAsync(RegistryNode node, string method, string query, string? range, CancellationToken stop);
}

/// <summary>The parts of the cluster that the registry on a node depends on.</summary>
public sealed record RegistryDependencies
{
    public required NodeId Self { get; init; }

    /// <summary>The names in the registry, which the managers keep.</summary>
    public required IRegistryCatalog Catalog { get; init; }

    public required IRegistryPeers Peers { get; init; }

    /// <summary>The newest table from the managers; null: the registry was never used.</summary>
    public required Func<RegistryTable?> Table { get; init; }

    public required TimeProvider Time { get; init; }
    public required ILogger Log { get; init; }

    /// <summary>Gets the pushes, the deletions and the refusals.</summary>
    public ILogger Audit { get => field ?? Log; init; }
}
