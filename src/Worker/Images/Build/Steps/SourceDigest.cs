using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>
/// Hashes the files that a step reads from a checkout, without what differs between two checkouts of the same code: owners, times, the
/// umask and Git's own files. A cache key cannot leave those out, because a cached layer has to be the layer that the step would make.
/// </summary>
internal static class SourceDigest
{
    internal const uint UsualUmask = 0b000_010_010;

    private const uint Read = 0b100_100_100, Write = 0b010_010_010, Execute = 0b001_001_001;
    private const uint OfOwner = 0b111_000_000, GroupWrite = 0b000_010_000, SetGroupId = 0b010_000_000_000;

    /// <summary>The umask with which a checkout was made, as its Dockerfile or else its first file shows it.</summary>
    internal static uint UmaskOf(LayeredView checkout, string dockerfile)
    {
        var files = checkout.Find("") is { } top ? LayeredView.List(top).Select(name => LayeredView.Child(top, name)) : [];
        if (files.Prepend(checkout.Find(dockerfile)).FirstOrDefault(file => file?.Status.Kind == FileKind.Regular) is not { } sample)
            return UsualUmask;
        var missing = ~sample.Status.Permissions & (Read | Write) & ~OfOwner;
        return missing | ((missing & Read) >> 2);
    }

    internal static string Compute(ImmutableArray<CopyItem> items, uint umask, CancellationToken stop)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var (entry, host, _) in items.Where(item => !item.Entry.Name.Split('/').Contains(".git", StringComparer.Ordinal)))
        {
            stop.ThrowIfCancellationRequested();
            hash.AppendData(FileNames.Bytes(
                FormattableString.Invariant($"{entry.Name}\0{entry.Kind}\0{ModeOf(entry, umask)}\0{entry.LinkName}\0")));
            if (entry.Xattrs.TryGetValue("security.capability", out var capabilities))
                hash.AppendData(capabilities.AsSpan());
            if (host.Length == 0)
                continue;
            using var content = FileOps.OpenForReading(host);
            hash.AppendData(SHA256.HashData(content));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>A mode that the umask explains counts as the mode under the usual umask. Any other mode counts as it is.</summary>
    private static uint ModeOf(TarEntry entry, uint umask)
    {
        if (entry.Kind == TarKind.Symlink)
            return 0;
        var mode = entry.Mode & ~GroupWrite & ~(entry.Kind == TarKind.Directory ? SetGroupId : 0);
        var unmasked = Read | Write | ((mode & Execute & OfOwner) == 0 ? 0 : Execute);
        return mode == (unmasked & ~umask & ~GroupWrite) ? unmasked & ~UsualUmask : mode;
    }
}
