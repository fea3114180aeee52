using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>A summary of the files that a COPY or ADD writes: their hash and number.</summary>
/// <param name="Hash">See <see cref="CopySelection.Hash"/>.</param>
internal readonly record struct CopySummary(string Hash, int Count, bool HasArchive)
{
    internal static CopySummary Build(ImmutableArray<CopyItem> items, CancellationToken stop) =>
        new(CopySelection.Hash(items, stop), items.Length, items.Any(item => item.Archive is not null));
}

/// <summary>
/// Caches the summary of each COPY from a folder that does not change, so that a cached build need not read thousands of files again.
/// </summary>
internal sealed class CopySummaryCache
{
    private readonly ConcurrentDictionary<string, CopySummary> known = new(StringComparer.Ordinal);

    /// <param name="key">Everything that decides which files are written, and how.</param>
    internal CopySummary Find(string key, Func<CopySummary> read) => known.GetOrAdd(key, _ => read());
}
