using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The files that a COPY or ADD writes, without the files.</summary>
/// <param name="Hash">See <see cref="CopySelection.Hash"/>.</param>
internal readonly record struct CopySummary(string Hash, int Count, bool HasArchive)
{
    internal static CopySummary Of(ImmutableArray<CopyItem> items, CancellationToken stop) =>
        new(CopySelection.Hash(items, stop), items.Length, items.Any(item => item.Archive is not null));
}

/// <summary>
/// Remembers what each COPY of a folder wrote that does not change, so that a build that the cache has need not read thousands of files
/// again.
/// </summary>
internal sealed class CopyMemory
{
    private readonly ConcurrentDictionary<string, CopySummary> known = new(StringComparer.Ordinal);

    /// <param name="key">Everything that decides which files are written, and how.</param>
    internal CopySummary Find(string key, Func<CopySummary> read) => known.GetOrAdd(key, _ => read());
}
