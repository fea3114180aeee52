using System.Runtime.InteropServices;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Local;
using Orchestrator.Files;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>
/// The hashes of one path's files from the last deploy, by the files' names and versions, as in Git's index. A version is read before the
/// content, so a write in between gives the file another version than the stored one.
/// </summary>
/// <param name="file">Null: nothing is kept.</param>
/// <param name="began">A time before the first file was read.</param>
internal sealed class HashCache(HashCacheFile? file, DateTimeOffset began)
{
    /// <summary>File systems count time in steps of up to two seconds, and a second write in one step leaves the version alone.</summary>
    private const int RacySeconds = 2;

    /// <summary>Less is read in a few milliseconds. Opening a file counts as reading <see cref="OpenBytes"/>.</summary>
    private const long MinBytes = 4 << 20, OpenBytes = 16 << 10;

    private readonly Dictionary<string, FileEntry> stored = file?.Read() ?? [];
    private readonly Dictionary<string, FileEntry> used = new(StringComparer.Ordinal);
    private readonly ContentHash hash = new();
    private bool hasNew;

    /// <summary>The file with its size, mode and hash; null if it has to be read.</summary>
    internal FileEntry? Find(ContextFile local)
    {
        if (stored.Count == 0 || KeyOf(local) is not { } key || !stored.TryGetValue(key, out var entry))
            return null;
        used[key] = entry;
        return entry with { Name = local.Name };
    }

    internal void Add(ContextFile local, FileEntry hashed)
    {
        if (file is null || KeyOf(local) is not { } key)
            return;
        used[key] = hashed;
        hasNew = true;
    }

    /// <summary>Keeps only the files that this deploy has seen.</summary>
    internal void Save()
    {
        if (hasNew && used.Values.Sum(entry => entry.Size + OpenBytes) >= MinBytes)
            file?.Write(used);
    }

    /// <summary>Null for a file whose next change might not show. Git's word is in the key, because it changes what is sent.</summary>
    private string? KeyOf(ContextFile local)
    {
        if (local.Status.Kind != LocalFileKind.Regular || (local.Status.Version ?? local.Status.WeakVersion) is not { } version)
            return null;
        if (version.ChangedSeconds >= began.ToUnixTimeSeconds() - RacySeconds)
            return null;
        hash.Append(MemoryMarshal.AsBytes(version.Values.AsSpan()));
        hash.Append(MemoryMarshal.AsBytes(local.Name.AsSpan()));
        if (local.Indexed is { } indexed)
            hash.Append(MemoryMarshal.AsBytes($"\0{indexed.IsSymlink} {indexed.IsExecutable} {indexed.HasConvertedLineEnds}".AsSpan()));
        return hash.Finish();
    }
}
