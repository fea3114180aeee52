namespace Orchestrator.Cli.Commands.ProjectFiles;

internal enum UnfetchedKind
{
    LfsPointer,
    Submodule,
    OutsideSparseCheckout,
}

/// <summary>A path that Git tracks and has not checked out. Its content is unknown, so it is neither changed nor deleted.</summary>
/// <param name="Name">Its name in the manifest. A submodule around the whole mount has the name of the mount.</param>
/// <param name="Repository">The checkout in which Git can fetch it; null if Git cannot be asked.</param>
internal sealed record UnfetchedPath(string Name, UnfetchedKind Kind, string? Repository);
