using System.Globalization;
using System.Text;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Logs;

/// <summary>
/// Identifies the files of a log, whatever their names: by inode number, and for a compressed file by the number of the original file. A
/// gzip file may have several members (RFC 1952). The first one is empty, and its comment is the number.
/// </summary>
public static class LogIdentity
{
    private const int HeaderLength = 10;
    private const byte HasComment = 0x10;
    private const byte Unix = 3;
    private const int MaxNumberLength = 20;
    private static readonly byte[] EmptyBody = [3, 0, 0, 0, 0, 0, 0, 0, 0, 0]; // an empty deflate block, CRC 0, length 0

    /// <summary>The first gzip member of a compressed log.</summary>
    public static byte[] Member(FileStream source) =>
        [0x1f, 0x8b, 8, HasComment, 0, 0, 0, 0, 0, Unix,
            .. Encoding.ASCII.GetBytes(FromFile(source).ToString(CultureInfo.InvariantCulture)), 0,
            .. EmptyBody];

    /// <summary>The number of an uncompressed file.</summary>
    public static ulong FromFile(FileStream file) => FileOps.Status(file.SafeFileHandle).Inode;

    /// <summary>The number of a compressed file; null when another program compressed it.</summary>
    public static ulong? FromCompressed(FileStream file)
    {
        Span<byte> head = stackalloc byte[HeaderLength + MaxNumberLength + 1];
        var count = RandomAccess.Read(file.SafeFileHandle, head, 0);
        if (count <= HeaderLength || head[3] != HasComment)
            return null;
        var comment = head[HeaderLength..count];
        var end = comment.IndexOf((byte)0);
        return end > 0 && ulong.TryParse(comment[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
