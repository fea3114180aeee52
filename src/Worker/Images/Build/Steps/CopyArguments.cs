using System.Collections.Immutable;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>One source of COPY or ADD after substitution.</summary>
/// <param name="From">The files that it is in.</param>
/// <param name="Path">A path or pattern; the context's root counts as the root of all paths.</param>
internal sealed record CopySource(LayeredView From, string Path)
{
    /// <summary>The path is a name, also if it has the characters of a pattern.</summary>
    public bool IsLiteral { get; init; }

    /// <summary>If it is an archive with a compression up to this one, its content is copied. Null: never.</summary>
    public CompressionKind? Unpacks { get; init; }
}

/// <summary>The arguments of COPY or ADD after substitution.</summary>
internal sealed record CopyArguments
{
    public required string Keyword { get; init; }
    public required ImmutableArray<CopySource> Sources { get; init; }

    /// <summary>As written; a slash at its end means a directory.</summary>
    public required string Destination { get; init; }

    public required string WorkingDir { get; init; }

    /// <summary>uid and gid that everything gets; null keeps each source's.</summary>
    public (uint Uid, uint Gid)? Owner { get; init; }

    /// <summary>The same for the content of archives.</summary>
    public (uint Uid, uint Gid)? ArchiveOwner { get; init; }

    /// <summary>The date of directories that are created, in Unix seconds. Archives such as zip cannot hold 1970.</summary>
    public required long Now { get; init; }

    /// <summary>Changes permission bits, given whether the file is a directory; null keeps each source's.</summary>
    public Func<uint, bool, uint>? Mode { get; init; }

    /// <summary>The patterns of <c>--exclude</c>, relative to each source.</summary>
    public DockerIgnore Excluded { get; init; } = DockerIgnore.Nothing;

    /// <summary>Keeps the directories of the sources, from <c>/./</c> on if a source has that (<c>--parents</c>).</summary>
    public bool KeepsParents { get; init; }

    /// <summary>A directory may replace another kind of file, and the other way round (<c>--link</c>).</summary>
    public bool Replaces { get; init; }

    /// <summary>Ends the search for the files.</summary>
    public CancellationToken Stop { get; init; }
}

/// <summary>One entry of the layer that COPY or ADD makes.</summary>
/// <param name="HostPath">The path of a regular file's content; empty for an entry without content.</param>
/// <param name="Archive">The content is an archive that ADD unpacks below <see cref="TarEntry.Name"/>.</param>
internal sealed record CopyItem(TarEntry Entry, string HostPath, AddedArchive? Archive = null);
