namespace Orchestrator.Linux;

/// <summary>
/// The mounts at one moment. It finds the disk of a path without touching a file system whose server may hang. A disk is known by its
/// device in mountinfo, which all subvolumes of btrfs share.
/// </summary>
public sealed class MountTable(IReadOnlyList<MountLine> lines)
{
    private const int MaxLinks = 40;

    private static readonly string[] RemoteTypes = ["fuse", "nfs", "cifs", "smb", "ceph", "9p", "virtiofs", "autofs"];

    /// <summary>A later mount hides an earlier one at the same point.</summary>
    private readonly Dictionary<string, MountLine> byPoint =
        lines.Reverse().DistinctBy(line => line.Point, StringComparer.Ordinal).ToDictionary(line => line.Point, StringComparer.Ordinal);

    public IEnumerable<string> RemotePoints => byPoint.Values.Where(IsRemote).Select(line => line.Point);

    public static MountTable Read() => new(Mounts.ParseLines(File.ReadAllText("/proc/self/mountinfo")));

    /// <summary>The disk of a path that is known to respond, such as the data root.</summary>
    public static string? DiskOf(string path) => Mounts.SourceOf(path)?.Device;

    /// <summary>The path without links, if it exists on that disk; else null.</summary>
    public string? Locate(string path, string? disk)
    {
        var (reached, left, links) = ("", new Stack<string>(path.Split('/').Reverse()), 0);
        while (left.TryPop(out var name))
        {
            var next = name switch { "" or "." => reached, ".." => Parent(reached), _ => $"{reached}/{name}" };
            if (next == reached || next.Length == 0)
            {
                reached = next;
                continue;
            }

            var mayHang = byPoint.TryGetValue(next, out var mount) && IsRemote(mount) && mount.Source.Device != disk;
            if (mayHang || FileOps.Status(next) is not { } status || links > MaxLinks)
                return null;
            if (status.Kind != FileKind.Symlink)
            {
                reached = next;
                continue;
            }

            var target = FileOps.ReadLink(next);
            (reached, links) = (target.StartsWith('/') ? "" : reached, links + 1);
            foreach (var part in target.Split('/').Reverse())
                left.Push(part);
        }

        return DiskAt(reached) == disk ? reached.Length == 0 ? "/" : reached : null;
    }

    private static bool IsRemote(MountLine line) => Array.Exists(RemoteTypes, type => line.Type.StartsWith(type, StringComparison.Ordinal));

    private static string Parent(string path) => path[..Math.Max(0, path.LastIndexOf('/'))];

    private string? DiskAt(string path) => path.Length == 0
        ? byPoint.GetValueOrDefault("/")?.Source.Device
        : byPoint.GetValueOrDefault(path)?.Source.Device ?? DiskAt(Parent(path));
}
