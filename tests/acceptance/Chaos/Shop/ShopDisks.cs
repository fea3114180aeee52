using System.Collections.Immutable;
using Orchestrator.Tests.Acceptance.Chaos.Checking;

namespace Orchestrator.Tests.Acceptance.Chaos.Shop;

/// <summary>Reads the volumes' rows from the hosts' data roots, without a daemon.</summary>
internal sealed class ShopDisks(LabCluster lab, int copies, bool hasSharedFolder)
{
    internal const string Uploads = "media_uploads";

    internal string Primary => FindPrimary("shop_data");
    internal string UploadsPrimary => FindPrimary(Uploads);

    /// <summary>Fails unless each volume has one primary and all its standby copies.</summary>
    internal ImmutableList<VolumeRows> Read()
    {
        ImmutableList<VolumeRows> store = [Read("shop_data"), Read("shop_log")];
        return hasSharedFolder ? store.Add(Read(Uploads) with { Kind = RequestKind.Upload }) : store;
    }

    private VolumeRows Read(string volume)
    {
        var primary = FindPrimary(volume);
        var live = ReadRows(At(primary, $"{volume}/_data/rows"));
        var standbys = lab.Hosts.Select(host => At(host, $".owned/{volume}/replica/data/rows")).Where(File.Exists).ToList();
        Assert.True(standbys.Count == copies, $"{volume} has {standbys.Count} standby copies on the disks, not {copies}");
        var copied = standbys.Select(ReadRows).Aggregate((all, next) => [.. all.Intersect(next)]);
        var kept = lab.Hosts.SelectMany(host => Directory.GetDirectories(At(host, ""), $"{volume}.*-*"))
            .Select(copy => $"{copy}/_data/rows").Where(File.Exists).SelectMany(path => ReadRows(path));
        return new(volume, live, copied, [.. kept.Except(live)]);
    }

    private string FindPrimary(string volume)
    {
        var hosts = lab.Hosts.Where(host => File.Exists(At(host, $"{volume}/_data/rows"))).ToList();
        Assert.True(hosts.Count == 1, $"{volume} is in place on [{string.Join(", ", hosts)}]");
        return hosts[0];
    }

    private string At(string host, string path) => Path.Combine(lab.DataRoot(host), "volumes", path);

    /// <summary>A replica can be in the middle of an update, so a damaged row is a failure that the caller may retry.</summary>
    /// <remarks>A power cut can leave zeros in place of an append. The checker misses that row if it was acknowledged.</remarks>
    private static ImmutableArray<int> ReadRows(string path) =>
    [
        .. File.ReadAllText(path).Split('\n')[..^1].Select(line => line[(line.LastIndexOf('\0') + 1)..])
            .Select(line => int.TryParse(line, out var row) ? row : throw new IOException($"{path} has the damaged row '{line}'")),
    ];
}
