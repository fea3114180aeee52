using System.Collections.Immutable;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Context;

/// <summary>Files that an instruction reads: of the context, a stage or an image.</summary>
/// <param name="Folders">The host's folders that they are in, top first.</param>
/// <param name="Key">Distinguishes them in the cache; null: only their content does.</param>
internal sealed record BuildFiles(ImmutableArray<string> Folders, string? Key)
{
    internal LayeredView View { get; } = new(Folders);

    /// <summary>The <see cref="StageState.Source"/> of a stage or an image; null for a folder.</summary>
    internal string? Source { get; init; }

    /// <summary>The cached summaries of earlier copies from the same files; null: the files are new.</summary>
    internal CopySummaryCache? Copies { get; init; }
}
