using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The form and destination of a build's result.</summary>
internal enum BuildExportKind
{
    /// <summary>An image of this host.</summary>
    Image,

    /// <summary>The files, in a folder of the client.</summary>
    Files,

    /// <summary>The files, as a tar on the client.</summary>
    Tar,

    /// <summary>The image as an archive on the client, which both <c>docker load</c> and tools for OCI layouts read.</summary>
    Archive,
}

/// <summary>An output of a build, made from its last stage.</summary>
/// <param name="Number">Its index in the client's list, by which the client recognises it.</param>
internal sealed record BuildExport(BuildExportKind Kind, int Number)
{
    /// <summary>The names of the image.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <summary>Whether the files for each platform have a folder of their own; null: if there are several platforms.</summary>
    public bool? SplitsPlatforms { get; init; }
}
