using System.Collections.Frozen;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;

namespace Orchestrator.Server.Import.Plans;

/// <summary>The orch cluster before an import.</summary>
internal sealed record TargetSnapshot
{
    public uint DataPathPort { get; init; }
    public IReadOnlyList<Node> Nodes { get; init; } = [];
    public IReadOnlyList<Network> Networks { get; init; } = [];
    public IReadOnlyList<string> Services { get; init; } = [];
    public IReadOnlyList<string> Secrets { get; init; } = [];
    public IReadOnlyList<string> Configs { get; init; } = [];

    /// <summary>The volumes that have data.</summary>
    public IReadOnlyList<(string Node, string Name)> Volumes { get; init; } = [];
}

/// <summary>Both sides of an import.</summary>
/// <param name="Matches">The node that takes each host's place, by the host's id.</param>
/// <param name="Machine">The architecture of the helper's program.</param>
internal sealed record ImportSides(SourceSnapshot Source, TargetSnapshot Target, IReadOnlyDictionary<string, Node> Matches, string Machine);

/// <summary>All that an import does. It is carried out only if there are no problems.</summary>
internal sealed record ImportSteps
{
    /// <summary>The node that takes each host's place, by the host's id.</summary>
    public IReadOnlyDictionary<string, Node> Nodes { get; init; } = FrozenDictionary<string, Node>.Empty;

    public IReadOnlyList<NodeLabel> Labels { get; init; } = [];

    /// <summary>Those with a subnet come first, so that the cluster does not choose it for another.</summary>
    public IReadOnlyList<NetworkCreateRequest> Networks { get; init; } = [];

    public IReadOnlyList<SecretSpec> Secrets { get; init; } = [];
    public IReadOnlyList<ConfigSpec> Configs { get; init; } = [];
    public IReadOnlyList<SourceService> Services { get; init; } = [];
    public IReadOnlyList<ImageTransfer> Images { get; init; } = [];
    public IReadOnlyList<VolumeTransfer> Volumes { get; init; } = [];
    public IReadOnlyList<AnonymousVolume> AnonymousVolumes { get; init; } = [];
    public IReadOnlyList<string> Differences { get; init; } = [];
    public IReadOnlyList<string> Problems { get; init; } = [];
}

/// <summary>A label that a node gets.</summary>
internal sealed record NodeLabel(string Node, string Key, string Value);

/// <summary>An image that services use.</summary>
/// <param name="Name">As their specs have it.</param>
/// <param name="Host">A Docker host that has it, with its id there; null if none was found.</param>
/// <param name="Pinned">The name with the digest that it had in its registry; null for an image that came from none.</param>
internal sealed record ImageTransfer(string Name, string? Host, string? Id, string? Pinned)
{
    /// <summary>The registry serves that digest, so the nodes pull it and later deploys go on asking the registry.</summary>
    public bool IsInRegistry { get; init; }
}

/// <summary>A volume of one Docker host, and the volume of one node that gets its data.</summary>
/// <param name="IsOwned">It belongs to one slot, so the cluster records its node and starts the slot's task there.</param>
internal sealed record VolumeTransfer(string Host, string SourceName, string Node, string Name, bool IsOwned)
{
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? FrozenDictionary<string, string>.Empty; } =
        FrozenDictionary<string, string>.Empty;
}

/// <summary>A volume that is not copied, but saved from the deletion with its task.</summary>
internal sealed record AnonymousVolume(string Host, string Name);

/// <summary>Collects the sentences of a plan.</summary>
internal sealed class ImportFindings
{
    /// <summary>Behaviour that changes with the import.</summary>
    internal List<string> Differences { get; } = [];

    /// <summary>Reasons against the import, each with what to do.</summary>
    internal List<string> Problems { get; } = [];
}
