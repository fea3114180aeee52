using System.Runtime.InteropServices;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Local;
using Orchestrator.Files;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>A file's size, mode and hash, and the key of the version that had them.</summary>
/// <param name="Status">The file's present status from <see cref="ILocalFiles.ListVersions"/>.</param>
internal readonly record struct CachedFile(string Key, string Content, long Size, uint Mode, LocalFile? Status = null);

/// <summary>
/// The hashes of one path's files from the last deploy, by the files' paths and versions, as in Git's index. A version is read before the
/// content, so a write in between gives the file another version than the stored one.
/// </summary>
internal sealed class HashCache
{
    /// <summary>File systems count time in steps of up to two seconds, and a second write in one step leaves the version alone.</summary>
    private const int RacySeconds = 2;

    /// <summary>Less is read in a few milliseconds. Opening a file counts as reading <see cref="OpenBytes"/>.</summary>
    private const long MinBytes = 4 << 20, OpenBytes = 16 << 10;

    private readonly HashCacheFile? file;
    private readonly ILocalFiles files;
    private readonly long racySince;
    private readonly Dictionary<string, CachedFile> stored;
    private readonly HashSet<string> used;
    private readonly Dictionary<string, (ContextFile Local, FileEntry Hashed)> added = new(StringComparer.Ordinal);
    private readonly ContentHash hash = new();

    /// <summary>Reads the stored hashes, and the present status of their files.</summary>
    /// <param name="file">Null: nothing is kept.</param>
    /// <param name="began">A time before the first file was read.</param>
    internal HashCache(HashCacheFile? file, ILocalFiles files, DateTimeOffset began)
    {
        (this.file, this.files, racySince) = (file, files, began.ToUnixTimeSeconds() - RacySeconds);
        stored = file?.Read() ?? [];
        used = new(stored.Count, StringComparer.Ordinal);
        foreach (var (path, status) in files.ListVersions([.. stored.Keys]) ?? [])
        {
            if (stored.TryGetValue(path, out var cached))
                stored[path] = cached with { Status = status };
        }
    }

    /// <inheritdoc cref="ILocalFiles.Find"/>
    internal LocalFile? FindStatus(string path) => stored.GetValueOrDefault(path).Status ?? files.Find(path);

    /// <summary>The file with its size, mode and hash; null if it has to be read.</summary>
    /// <param name="local">It has the status of <see cref="FindStatus"/>.</param>
    internal FileEntry? Find(ContextFile local)
    {
        if (!stored.TryGetValue(local.Path, out var cached) || KeyOf(local) != cached.Key)
            return null;
        used.Add(local.Path);
        return new(local.Name, FileEntryKind.File) { Content = cached.Content, Size = cached.Size, Mode = cached.Mode };
    }

    internal void Add(ContextFile local, FileEntry hashed)
    {
        if (file is not null && KeyOf(local) is not null)
            added[local.Path] = (local, hashed);
    }

    /// <summary>Keeps only the files that this deploy has seen.</summary>
    internal void Save()
    {
        var sizes = used.Select(path => stored[path].Size).Concat(added.Values.Select(one => one.Hashed.Size));
        if (added.Count == 0 || sizes.Sum(size => size + OpenBytes) < MinBytes)
            return;
        List<(string, CachedFile)> kept = [.. used.Select(path => (path, stored[path]))];
        foreach (var local in ListAdded())
        {
            if (KeyOf(local) is { } key && added[local.Path].Hashed is var hashed)
                kept.Add((local.Path, new(key, hashed.Content!, hashed.Size, hashed.Mode)));
        }

        if (kept.Count > used.Count)
            file?.Write(kept);
    }

    /// <summary>
    /// A file that had only a weak version gets its version after it was read. A write since then makes that version racy. A renamed
    /// directory above it does not, so the weak version must still be the same.
    /// </summary>
    private IEnumerable<ContextFile> ListAdded()
    {
        var locals = added.Values.Select(one => one.Local).ToList();
        if (files.ListVersions([.. locals.Where(local => local.Status.Version is null).Select(local => local.Path)]) is not { } versions)
            return locals;
        return locals.Where(local => local.Status.Version is not null).Concat(
            from listed in versions
            let local = added.GetValueOrDefault(listed.Path).Local
            where local is not null && files.Find(local.Path)?.WeakVersion?.Values.SequenceEqual(local.Status.WeakVersion!.Values) == true
            select local with { Status = listed.Status });
    }

    /// <summary>Null for a file whose next change might not show. Git's word is in the key, because it changes what is sent.</summary>
    private string? KeyOf(ContextFile local)
    {
        if (local.Status.Kind != LocalFileKind.Regular || (local.Status.Version ?? local.Status.WeakVersion) is not { } version)
            return null;
        if (version.ChangedSeconds >= racySince)
            return null;
        hash.Append(MemoryMarshal.AsBytes(version.Values.AsSpan()));
        hash.Append(MemoryMarshal.AsBytes(local.Name.AsSpan()));
        if (local.Indexed is { } indexed)
            hash.Append(MemoryMarshal.AsBytes($"\0{indexed.IsSymlink} {indexed.IsExecutable} {indexed.HasConvertedLineEnds}".AsSpan()));
        return hash.Finish();
    }
}
