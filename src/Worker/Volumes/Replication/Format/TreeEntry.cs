using Orchestrator.Linux;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>
/// One name in a tree, with all that a received copy must reproduce except the content. Trees are always listed in one order: a directory,
/// then its entries by their ordinal names. In that order the depth and the name identify an entry, so no path is stored.
/// </summary>
/// <param name="Depth">The root has depth 0 and an empty name.</param>
internal sealed record TreeEntry(int Depth, string Name, FileKind Kind)
{
    /// <summary>The kind of a file's second and later names. Such an entry has only a <see cref="Target"/>.</summary>
    internal const FileKind HardLink = default;

    /// <summary>The kernel's limits. A redo log with a longer text would be committed and could never be applied.</summary>
    private const int MaxNameBytes = 255, MaxLinkBytes = 4095;

    internal uint Permissions { get; init; }

    internal uint Uid { get; init; }

    internal uint Gid { get; init; }

    internal Timespec Modified { get; init; }

    /// <summary>A regular file's length; 0 for other kinds.</summary>
    internal long Size { get; init; }

    internal uint Major { get; init; }

    internal uint Minor { get; init; }

    /// <summary>The text of a symbolic link, or the path of a hard link's first name.</summary>
    internal string Target { get; init; } = "";

    internal AttributeSet Attributes { get; init; } = AttributeSet.Empty;

    internal static TreeEntry From(int depth, string name, in InodeStatus status) => new(depth, name, status.Kind)
    {
        Permissions = status.Permissions, Uid = status.Uid, Gid = status.Gid, Modified = status.Modified,
        Size = status.Kind == FileKind.Regular ? status.Size : 0, Major = status.Major, Minor = status.Minor,
    };

    /// <summary>Null at the end of a list. A name that could lead out of its directory is refused.</summary>
    internal static TreeEntry? Read(ChunkReader input)
    {
        var depth = (int)input.ReadNumber(int.MaxValue) - 1;
        if (depth < 0)
            return null;
        var (name, kind) = (input.ReadText(), (FileKind)(input.ReadNumber(15) << 12));
        if (depth == 0 ? name.Length > 0 || kind != FileKind.Directory : !IsName(name))
            throw input.Invalid("a name is not allowed");
        if (kind == HardLink)
            return new(depth, name, kind) { Target = ReadPath(input) };
        if (!Enum.IsDefined(kind))
            throw input.Invalid("a kind of file is unknown");
        var entry = new TreeEntry(depth, name, kind)
        {
            Permissions = (uint)input.ReadNumber(0xfff), Uid = (uint)input.ReadNumber(uint.MaxValue),
            Gid = (uint)input.ReadNumber(uint.MaxValue), Modified = input.ReadTimespec(),
            Size = input.ReadNumber(kind == FileKind.Regular ? long.MaxValue : 0), Major = (uint)input.ReadNumber(uint.MaxValue),
            Minor = (uint)input.ReadNumber(uint.MaxValue), Target = input.ReadText(), Attributes = AttributeSet.Read(input),
        };
        return (kind == FileKind.Symlink ? HasLength(entry.Target, MaxLinkBytes) : entry.Target.Length == 0)
            ? entry
            : throw input.Invalid("the target of a link is not allowed");
    }

    /// <summary>A path below the root.</summary>
    internal static string ReadPath(ChunkReader input) =>
        input.ReadText() is var path && Array.TrueForAll(path.Split('/'), IsName) ? path : throw input.Invalid("a path is not allowed");

    internal static bool IsName(string name) =>
        HasLength(name, MaxNameBytes) && name is not ("." or "..") && !name.Contains('/', StringComparison.Ordinal);

    internal static void WriteEnd(ChunkWriter output) => output.WriteNumber(0);

    /// <summary>Whether the entry has all that the status shows.</summary>
    internal bool Matches(in InodeStatus status) =>
        Kind == status.Kind && Permissions == status.Permissions && Uid == status.Uid && Gid == status.Gid && Modified == status.Modified
        && (Kind != FileKind.Regular || Size == status.Size) && Major == status.Major && Minor == status.Minor;

    internal void Write(ChunkWriter output)
    {
        output.WriteNumber(Depth + 1);
        output.WriteText(Name);
        output.WriteNumber((int)Kind >> 12);
        if (Kind == HardLink)
        {
            output.WriteText(Target);
            return;
        }

        output.WriteNumber(Permissions);
        output.WriteNumber(Uid);
        output.WriteNumber(Gid);
        output.WriteTimespec(Modified);
        output.WriteNumber(Size);
        output.WriteNumber(Major);
        output.WriteNumber(Minor);
        output.WriteText(Target);
        Attributes.Write(output);
    }

    /// <summary>A character has at most three bytes.</summary>
    private static bool HasLength(string text, int maxBytes) =>
        text.Length > 0 && (text.Length * 3 <= maxBytes || FileNames.Bytes(text).Length <= maxBytes);
}

/// <summary>The source file from which an entry was read. Only the sender keeps stamps.</summary>
/// <param name="Inode">0 if it is unknown.</param>
/// <param name="Changed">
/// The file's ctime if every later write is certain to change that; otherwise 0. It is negated if only the file's tracked writes were read:
/// the ctime then proves the attributes, and only a log of writes can prove the blocks.
/// </param>
internal readonly record struct FileStamp(ulong Inode, long Changed)
{
    internal static FileStamp Read(ChunkReader input) => new((ulong)input.ReadNumber(), input.ReadNumber());

    internal void Write(ChunkWriter output)
    {
        output.WriteNumber((long)Inode);
        output.WriteNumber(Changed);
    }
}
