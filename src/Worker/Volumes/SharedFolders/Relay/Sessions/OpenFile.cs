namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>A file or directory that the client has open.</summary>
/// <param name="id">Its GFID, which is the same at every server.</param>
internal sealed class OpenFile(Guid id, int flags, Listing? listing)
{
    internal Guid Id => id;

    internal int Flags => flags;

    /// <summary>Null unless it is a directory.</summary>
    internal Listing? Listing => listing;

    /// <summary>Its descriptor at the present server; null: it is not open there.</summary>
    internal long? Descriptor { get; set; }

    /// <summary>It had no name when its server stopped.</summary>
    internal bool IsDeleted { get; set; }

    /// <summary>The file or one of its locks is gone. Every further call with it fails, so that its holder writes nothing.</summary>
    internal bool IsLost { get; set; }
}
