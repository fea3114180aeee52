using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Threading.Channels;
using Google.Protobuf;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.BuildKit.Messages;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// Synchronises a local folder with a folder of the client. Files that have not changed since an earlier transfer are not sent again. The
/// client describes every file, in the order of a walk; this side asks for the content of regular files by their index in that order, and
/// content of several files may come at the same time.
/// </summary>
/// <param name="scratch">A folder for files that are not complete yet.</param>
/// <param name="excludes">Returns whether a path is left out. The client is not asked for its content.</param>
internal sealed class FileReceiver(string folder, string scratch, Func<string, bool> excludes, SpaceRequests? space = null)
{
    private const int BetweenReports = 4 << 20; // bytes

    private const long Second = 1_000_000_000; // in nanoseconds

    private readonly Channel<Packet> requests = Channel.CreateUnbounded<Packet>(new() { SingleReader = true });
    private readonly Dictionary<uint, IncomingFile> incoming = [];
    private readonly List<TarEntry> links = [];
    private readonly FreeSpaceGuard spaceGuard = new(folder, space);

    /// <summary>For excluded files with several names: the first name that is included.</summary>
    private readonly Dictionary<string, string> linkSubstitutes = new(StringComparer.Ordinal);

    /// <summary>The folder has files of an earlier transfer.</summary>
    private readonly bool hasBefore = Directory.EnumerateFileSystemEntries(folder).Any();

    /// <summary>The paths that the client still has.</summary>
    private readonly HashSet<string> seen = new(StringComparer.Ordinal);

    /// <summary>Excluded directories above the current path. They are made if something in them is included again.</summary>
    private readonly List<TarEntry> hidden = [];

    private uint count;
    private bool isListed;

    /// <summary>Of the descriptions of all included files.</summary>
    private readonly IncrementalHash listing = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>The same as before if no file has changed. Empty until the transfer has ended.</summary>
    internal string Digest { get; private set; } = "";

    /// <summary>The length of all included files, in bytes.</summary>
    internal long Size { get; private set; }

    /// <summary>The bytes that have arrived.</summary>
    internal long Received { get; private set; }

    /// <summary>The packets to send to the client.</summary>
    internal IAsyncEnumerable<Packet> Requests => requests.Reader.ReadAllAsync();

    /// <summary>Reads to the end of the transfer.</summary>
    /// <param name="arrived">Called now and then with the bytes that have arrived.</param>
    /// <exception cref="ImageException">The client reports an error, or sends something that does not fit.</exception>
    internal async Task RunAsync(IAsyncEnumerable<Packet> packets, Action<long> arrived)
    {
        using var unpacker = new LayerUnpacker(folder, WhiteoutMode.Keep);
        try
        {
            await foreach (var packet in packets)
            {
                Take(packet, unpacker);
                var before = Received;
                Received += packet.Data.Length;
                if (before / BetweenReports != Received / BetweenReports)
                    arrived(Received);
            }
            if (!isListed || incoming.Count > 0)
                throw ImageException.Bad("the client closed the connection before all files had arrived");
            if (hasBefore)
                FileTree.DeleteWhere(folder, path => !seen.Contains(path)); // the client no longer has them
            unpacker.Finish();
            Digest = Convert.ToHexStringLower(listing.GetHashAndReset());
        }
        catch (IOException e)
        {
            throw ImageException.Bad($"the client's files cannot be stored: {e.Message}", e);
        }
        finally
        {
            requests.Writer.TryComplete();
            listing.Dispose();
            foreach (var file in incoming.Values)
                file.Dispose();
        }
    }

    private void Take(Packet packet, LayerUnpacker unpacker)
    {
        switch (packet.Kind)
        {
            case Packet.Types.Kind.Error:
                throw ImageException.Invalid($"the client cannot send its files: {packet.Data.ToStringUtf8()}");
            case Packet.Types.Kind.Stat when packet.Stat is null:
                isListed = true;
                break;
            case Packet.Types.Kind.Stat:
                Describe(packet.Stat, unpacker);
                break;
            case Packet.Types.Kind.Data:
                Add(packet, unpacker);
                break;
            case Packet.Types.Kind.End:
                requests.Writer.TryComplete();
                return;
            default:
                throw ImageException.Bad($"the client sent an unexpected message of the kind {packet.Kind}");
        }
        if (isListed && incoming.Count == 0)
            Finish(unpacker);
    }

    private void Describe(Stat stat, LayerUnpacker unpacker)
    {
        var id = count++;
        if (EntryOf(stat) is not { } entry)
            return;
        hidden.RemoveAll(above => !entry.Name.StartsWith(above.Name + "/", StringComparison.Ordinal));
        if (excludes(entry.Name))
        {
            if (entry.Kind == TarKind.Directory)
                hidden.Add(entry);
            return;
        }
        foreach (var above in hidden)
        {
            seen.Add(above.Name);
            unpacker.Apply(above, Stream.Null);
        }
        hidden.Clear();
        seen.Add(entry.Name);
        listing.AppendData(stat.ToByteArray());

        var isLink = entry.Kind == TarKind.Regular && entry.LinkName.Length > 0;
        if (isLink && TargetOf(entry) is { } target)
        {
            links.Add(entry with { Kind = TarKind.HardLink, LinkName = target });
        }
        else if (entry.Kind == TarKind.Regular && (isLink || stat.Size > 0))
        {
            Size += stat.Size;
            if (hasBefore && IsHere(stat, entry))
                return;
            incoming[id] = new(entry, Path.Combine(scratch, $"coming-{id}"));
            requests.Writer.TryWrite(new() { Kind = Packet.Types.Kind.Request, Id = id });
        }
        else
        {
            unpacker.Apply(entry, Stream.Null);
        }
    }

    /// <summary>Null: a tar cannot have such a file.</summary>
    private static TarEntry? EntryOf(Stat stat)
    {
        var (kind, permissions) = GoMode.Read(stat.Mode);
        return kind is null ? null : new()
        {
            Name = FileNames.Read(stat.Path.Span),
            Kind = kind.Value,
            LinkName = FileNames.Read(stat.LinkName.Span),
            Mode = permissions,
            Uid = stat.Uid,
            Gid = stat.Gid,
            ModifiedSeconds = (long)Math.Floor(stat.Modified / 1e9m),
            ModifiedNanoseconds = (uint)(((stat.Modified % Second) + Second) % Second),
            DeviceMajor = (uint)stat.DeviceMajor,
            DeviceMinor = (uint)stat.DeviceMinor,
            Xattrs = TarEntry.NoXattrs.AddRange(stat.Attributes.Select(a => KeyValuePair.Create(a.Key, a.Value.Span.ToImmutableArray()))),
        };
    }

    /// <summary>
    /// The file to which a hard link leads. A client links to the first name of a file, which may be excluded. Then the first included name
    /// gets the content (null), and further names lead to that one.
    /// </summary>
    private string? TargetOf(TarEntry link)
    {
        if (!excludes(link.LinkName))
            return link.LinkName;
        if (linkSubstitutes.TryGetValue(link.LinkName, out var included))
            return included;
        linkSubstitutes[link.LinkName] = link.Name;
        return null;
    }

    /// <summary>As BuildKit does, takes a file with the same attributes for the same file.</summary>
    private bool IsHere(Stat stat, TarEntry entry) => FileOps.Status($"{folder}/{entry.Name}") is { Kind: FileKind.Regular, Links: 1 } old
        && old.Size == stat.Size && old.Permissions == entry.Mode && old.Uid == entry.Uid && old.Gid == entry.Gid
        && (old.ModifiedSeconds, old.ModifiedNanoseconds) == (entry.ModifiedSeconds, entry.ModifiedNanoseconds);

    private void Add(Packet packet, LayerUnpacker unpacker)
    {
        if (!incoming.TryGetValue(packet.Id, out var file))
            throw ImageException.Bad($"the client sent a part of file {packet.Id}, which was not asked for");
        if (!packet.Data.IsEmpty)
        {
            spaceGuard.Demand(packet.Data.Length);
            file.Add(packet.Data.Span);
            return;
        }
        spaceGuard.Demand(file.Entry.Size + DiskFloor.EntryBytes);
        unpacker.Apply(file.Entry, file.Read());
        file.Dispose();
        incoming.Remove(packet.Id);
    }

    /// <summary>Creates the links last, because their targets have to exist.</summary>
    private void Finish(LayerUnpacker unpacker)
    {
        foreach (var link in links)
            unpacker.Apply(link, Stream.Null);
        links.Clear();
        requests.Writer.TryWrite(new() { Kind = Packet.Types.Kind.End });
    }
}
