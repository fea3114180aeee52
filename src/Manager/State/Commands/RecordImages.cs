using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Commands;

/// <summary>A node's part in an image's record. With neither a copy nor a failure, the record no longer names the node.</summary>
internal sealed record ImageObservation(string Image, NodeId Node)
{
    public HeldImage? Held { get; init; }

    public string? Failure { get; init; }
}

/// <summary>Changes the records of images. The leader writes it, and so does a manager that deploys an image of its own.</summary>
internal sealed record RecordImages : Command
{
    public IReadOnlyList<ImageObservation> Observations { get; init => field = value ?? []; } = [];

    /// <summary>The images that need no record any more.</summary>
    public IReadOnlyList<string> Released { get; init => field = value ?? []; } = [];
}
