using System.Globalization;
using System.Text;

namespace Orchestrator.Cli.Local;

/// <summary>Reads the ctime, the inode and the owner of files on macOS and Linux with stat(1), because .NET shows none of them.</summary>
internal static class StatProgram
{
    /// <summary>Half of the smallest limit of a system for a command line, which is that of older macOS.</summary>
    private const int MaxArgumentBytes = 128 << 10;

    private const int TypeBits = 0xf000, RegularType = 0x8000;

    /// <summary>A line has the mode in hexadecimal, owner, device, inode, size, mtime, ctime and path.</summary>
    private static readonly string VersionFormat =
        OperatingSystem.IsLinux() ? "-c '%f %u %d %i %s %.9Y %.9Z %n'" : "-f '%Xp %u %d %i %z %Fm %Fc %N'";

    /// <summary>Leaves out each file for which stat gives no version, and all of them on a system without stat.</summary>
    /// <param name="paths">They are absolute.</param>
    internal static IEnumerable<(string Path, LocalFile Status)> List(IEnumerable<string> paths) =>
        Chunk(paths).SelectMany(some => Parse(Ask(VersionFormat, some)));

    /// <summary>The owner of each path on Linux, in their order. stat runs for the next paths when the caller has reached them.</summary>
    /// <param name="paths">They are absolute.</param>
    /// <param name="otherwise">Gets each path of which stat says nothing.</param>
    internal static IEnumerable<(uint Uid, uint Gid)> ListOwners(IEnumerable<string> paths, Func<string, (uint Uid, uint Gid)> otherwise) =>
        from some in Chunk(paths)
        let owners = ParseOwners(Ask("-c '%u %g %n'", some))
        from path in some
        select owners.TryGetValue(path, out var owner) ? owner : otherwise(path);

    internal static List<(string Path, LocalFile Status)> Parse(string output)
    {
        List<(string, LocalFile)> files = [];
        foreach (var (fields, path) in SplitLines(output))
        {
            if (ParseStatus(fields.Span) is { } status)
                files.Add((path, status));
        }

        return files;
    }

    /// <summary>The script succeeds although stat fails for a deleted file. In other locales a time has a comma.</summary>
    private static string Ask(string format, List<string> paths)
    {
        var script = $"PATH=/bin:/usr/bin:$PATH LC_ALL=C stat {format} \"$@\" 2>/dev/null; exit 0";
        var ofOneLine = paths.Where(path => !path.Contains('\n', StringComparison.Ordinal));
        return LocalProgram.Ask("/bin/sh", ["-c", script, "stat", .. ofOneLine]) ?? "";
    }

    /// <summary>A last line without its end may have lost a part of its path, so it does not count.</summary>
    private static IEnumerable<(ReadOnlyMemory<char> Fields, string Path)> SplitLines(string output)
    {
        var rest = output.AsMemory();
        for (int end; (end = rest.Span.IndexOf('\n')) >= 0; rest = rest[(end + 1)..])
        {
            var start = rest.Span[..end].IndexOf(" /", StringComparison.Ordinal);
            if (start >= 0)
                yield return (rest[..start], rest[(start + 1)..end].ToString());
        }
    }

    private static Dictionary<string, (uint Uid, uint Gid)> ParseOwners(string output)
    {
        var owners = new Dictionary<string, (uint, uint)>(StringComparer.Ordinal);
        foreach (var (fields, path) in SplitLines(output))
        {
            if (Array.ConvertAll(fields.ToString().Split(' '), ParseId) is [{ } uid, { } gid])
                owners[path] = (uid, gid);
        }

        return owners;

        static uint? ParseId(string text) => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : null;
    }

    /// <summary>
    /// Some file systems have no ctime of their own, and report the mtime or the time of creation. So the mtime counts too, and one without
    /// a fraction of a second gives no version, as in <see cref="PortableFiles"/>.
    /// </summary>
    private static LocalFile? ParseStatus(ReadOnlySpan<char> text)
    {
        var (values, count) = (new long[9], 0);
        foreach (var field in text.SplitAny(' ', '.'))
        {
            var style = count == 0 ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
            if (count == values.Length || !ulong.TryParse(text[field], style, CultureInfo.InvariantCulture, out var value))
                return null;
            values[count++] = (long)value;
        }

        if (count < values.Length || values is not [var mode, var uid, _, _, var size, var modified, > 0, var changed, _])
            return null;
        if ((mode & TypeBits) != RegularType)
            return null;
        return new(LocalFileKind.Regular, size)
        {
            Version = new(Math.Max(modified, changed), values), Uid = OperatingSystem.IsLinux() ? (uint)uid : null,
        };
    }

    private static IEnumerable<List<string>> Chunk(IEnumerable<string> paths)
    {
        var (chunk, bytes) = (new List<string>(), 0);
        foreach (var path in paths)
        {
            chunk.Add(path);
            bytes += Encoding.UTF8.GetByteCount(path) + 1 + IntPtr.Size;
            if (bytes < MaxArgumentBytes)
                continue;
            yield return chunk;
            (chunk, bytes) = ([], 0);
        }

        if (chunk.Count > 0)
            yield return chunk;
    }
}
