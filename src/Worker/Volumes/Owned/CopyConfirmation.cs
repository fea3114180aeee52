using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>
/// A living node has just said that it has all writes of a copy. Every method that deletes a copy without an operator's order takes one,
/// so the references of this type list those deletions. Use it at once, and never store it: the node may die.
/// </summary>
/// <param name="Copy">The name of the kept or internal copy that may go.</param>
internal sealed record CopyConfirmation(string Copy, NodeId Holder);

/// <summary>Asks the node that should have the writes of a kept copy. Null: the copy stays.</summary>
internal delegate Task<CopyConfirmation?> KeptCopyCheck(StoredVolume kept, CancellationToken stop);
