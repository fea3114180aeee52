using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Volumes;

/// <summary>
/// The reason why a volume or a copy may be deleted. Every method that deletes one takes a proof, so the places that create the three
/// kinds list all deletions. Use a proof at once, and never store it: a node may die, and a container may write.
/// </summary>
/// <param name="Name">The name of the volume, or of the kept or internal copy.</param>
internal abstract record DeletionProof(string Name)
{
    internal void AssertIsFor(string name) => Invariant.Assert(Name == name, "a proof is for one volume or copy");
}

/// <summary>A living node has just said that it has all writes of the copy, and has read the copy's files on its own disk.</summary>
internal sealed record CopyConfirmation(string Name, NodeId Holder) : DeletionProof(Name);

/// <summary>This node has just read the copy. It has no files, or only those of a deployed version.</summary>
internal sealed record NoWrites(string Name) : DeletionProof(Name);

/// <summary>A user has asked for the deletion: by a command, or by the expiry of a preview, or with the volume's container.</summary>
internal sealed record RemovalOrder(string Name) : DeletionProof(Name);

/// <summary>Asks the node that should have the writes of a kept copy. Null: the copy stays.</summary>
internal delegate Task<CopyConfirmation?> KeptCopyCheck(StoredVolume kept, CancellationToken stop);
