using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>A node's last attempt to get an image has failed.</summary>
internal sealed record ImageFailure(NodeId Node, string Reason);

/// <summary>The locations of an image that services, their histories or the standbys of volumes need.</summary>
/// <param name="Name">As tasks get it: with its digest, if the service has one.</param>
internal sealed record ReplicatedImage(string Name)
{
    /// <summary>It was built or loaded in the cluster, so the nodes' copies are the only ones.</summary>
    public bool IsLocal { get; init; }

    /// <summary>A manager has built it. It then belongs to the stacks that deploy it, unlike an image that was loaded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsBuilt { get; init; }

    /// <summary>It was pulled with the login of a deploy, and its registry does not give it without one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPrivate { get; init; }

    /// <summary>The image's ID on the manager that built or loaded it. A copy from a worker can be verified by it.</summary>
    public string? ImageId { get; init; }

    /// <summary>The nodes that have confirmed a copy, also those that are down. Nodes that ran a task may have further ones.</summary>
    public IReadOnlyList<NodeId> Holders { get; init => field = value ?? []; } = [];

    /// <summary>No holder is among these nodes.</summary>
    public IReadOnlyList<ImageFailure> Failures { get; init => field = value ?? []; } = [];

    internal IEnumerable<NodeId> Nodes => Holders.Concat(Failures.Select(failure => failure.Node));

    internal string? FailureOn(NodeId node) => Failures.FirstOrDefault(failure => failure.Node == node)?.Reason;
}
