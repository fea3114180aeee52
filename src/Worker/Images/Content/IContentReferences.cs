namespace Orchestrator.Worker.Images.Content;

/// <summary>Content references from outside the image store, such as the build cache's. Garbage collection keeps what they name.</summary>
internal interface IContentReferences
{
    /// <summary>The diff IDs of the unpacked layers that are referenced now.</summary>
    IEnumerable<string> DiffIds { get; }

    /// <summary>The digests of the blobs that are referenced now.</summary>
    IEnumerable<string> Blobs { get; }

    /// <summary>Reads the references from disk and removes what a crash left. The store calls it before its first collection.</summary>
    void Load();
}
