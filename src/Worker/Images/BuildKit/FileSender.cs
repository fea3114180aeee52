using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Google.Protobuf;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.BuildKit.Messages;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>Sends files to a client: the other side of <see cref="FileReceiver"/>.</summary>
/// <param name="folders">Folders with their paths on the client, in ordinal order. An empty path means the client's folder itself.</param>
internal sealed class FileSender(ImmutableArray<ViewNode> folders)
{
    private const int ChunkBytes = 64 * 1024;

    private readonly Channel<uint> wanted = Channel.CreateUnbounded<uint>(new() { SingleReader = true });

    /// <summary>The regular files by their index in the list. Written before the client can ask for one.</summary>
    private readonly Dictionary<uint, string> paths = [];

    /// <summary>Takes what the client sends: the files that it wants, and the end.</summary>
    /// <exception cref="IOException">The client cannot store the files.</exception>
    internal async Task RunAsync(IAsyncEnumerable<Packet> packets)
    {
        try
        {
            await foreach (var packet in packets)
            {
                if (packet.Kind == Packet.Types.Kind.Error)
                    throw new IOException($"the client cannot store the files: {packet.Data.ToStringUtf8()}");
                if (packet.Kind == Packet.Types.Kind.Request)
                    wanted.Writer.TryWrite(packet.Id);
                else if (packet.Kind == Packet.Types.Kind.End)
                    wanted.Writer.TryComplete();
            }
        }
        finally
        {
            wanted.Writer.TryComplete();
        }
    }

    /// <summary>Produces the packets to send to the client.</summary>
    internal async IAsyncEnumerable<Packet> SendAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        var inodes = new Dictionary<(ulong, ulong), string>();
        var count = 0u;
        foreach (var (node, entry) in folders.SelectMany(All))
        {
            if (folders.Contains(node))
                inodes.Clear(); // the client may change one folder and not the others
            var isLink = entry.Kind == TarKind.Regular && node.Status.Links > 1
                && !inodes.TryAdd((node.Status.Device, node.Status.Inode), node.Path);
            if (entry.Kind == TarKind.Regular)
                paths[count] = node.HostPath;
            count++;
            yield return new() { Stat = Describe(node, entry, isLink ? inodes[(node.Status.Device, node.Status.Inode)] : entry.LinkName) };
        }
        yield return new();
        var buffer = new byte[ChunkBytes];
        await foreach (var id in wanted.Reader.ReadAllAsync(stop))
        {
            if (!paths.Remove(id, out var path))
                throw new IOException($"the client asked for file {id}, which is not in the list or has been sent");
            await using var file = FileOps.OpenForReading(path);
            for (int read; (read = await file.ReadAsync(buffer, stop)) > 0;)
                yield return new() { Kind = Packet.Types.Kind.Data, Id = id, Data = ByteString.CopyFrom(buffer, 0, read) };
            yield return new() { Kind = Packet.Types.Kind.Data, Id = id };
        }
        yield return new() { Kind = Packet.Types.Kind.End };
    }

    private static IEnumerable<(ViewNode Node, TarEntry Entry)> All(ViewNode folder) =>
        folder.Path.Length > 0 && HostEntries.Describe(folder.HostPath, folder.Path, folder.Status) is { } own
            ? Below(folder).Prepend((folder, own))
            : Below(folder);

    private static IEnumerable<(ViewNode Node, TarEntry Entry)> Below(ViewNode folder)
    {
        FileTree.EnsureStackSpace(folder.Path);
        foreach (var name in LayeredView.List(folder))
        {
            if (LayeredView.Child(folder, name) is not { } node
                || HostEntries.Describe(node.HostPath, node.Path, node.Status) is not { } entry)
                continue;
            yield return (node, entry);
            foreach (var inner in entry.Kind == TarKind.Directory ? Below(node) : [])
                yield return inner;
        }
    }

    private static ByteString Name(string name) => UnsafeByteOperations.UnsafeWrap(FileNames.Bytes(name));

    private static Stat Describe(ViewNode node, TarEntry entry, string link)
    {
        var stat = new Stat
        {
            Path = Name(node.Path),
            Mode = GoMode.Write(entry.Kind, entry.Mode),
            Uid = entry.Uid,
            Gid = entry.Gid,
            Size = entry.Size,
            Modified = (entry.ModifiedSeconds * 1_000_000_000) + entry.ModifiedNanoseconds,
            LinkName = Name(link),
            DeviceMajor = entry.DeviceMajor,
            DeviceMinor = entry.DeviceMinor,
        };
        foreach (var (name, value) in entry.Xattrs)
            stat.Attributes[name] = ByteString.CopyFrom(value.AsSpan());
        return stat;
    }
}
