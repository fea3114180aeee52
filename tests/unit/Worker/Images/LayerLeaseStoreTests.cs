using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images;

public sealed class LayerLeaseStoreTests : IDisposable
{
    private static readonly string One = "sha256:" + new string('1', 64);
    private static readonly string Two = "sha256:" + new string('2', 64);

    private readonly string folder = Directory.CreateTempSubdirectory("orch-holders").FullName;

    private string File => Path.Combine(folder, "holders.log");

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private LayerLeaseStore Open()
    {
        var holders = new LayerLeaseStore(File);
        holders.Load();
        return holders;
    }

    [Fact]
    public void A_killed_daemons_holders_are_known_to_the_next_and_those_that_went_are_not()
    {
        using var before = Open();
        before.Put(new("a", One, [One]));
        before.Put(new("b", One, [One, Two]));
        before.Put(new("c", One, []));
        before.Put(new("c", Two, [])); // another image: what it held first does not come back
        Assert.True(before.Remove("a"));
        Assert.False(before.Remove("a"));
        using (var next = Open())
            Assert.Equal([$"b {One} 2", $"c {Two} 0"],
                next.All.Select(h => $"{h.HolderId} {h.ImageId} {h.DiffIds.Length}").Order(StringComparer.Ordinal));
        before.Remove("c");
        before.Remove("b");
    }

    [Fact]
    public void A_release_needs_no_disk_space_and_half_a_line_swallows_no_other()
    {
        using (var holders = Open())
        {
            holders.Put(new("a", One, []));
            holders.Put(new("b", One, []));
            var length = new FileInfo(File).Length;
            holders.Remove("a");
            Assert.Equal(length, new FileInfo(File).Length);
        }

        System.IO.File.AppendAllText(File, "+ torn sha2");
        using (var holders = Open())
            holders.Put(new("c", Two, []));
        using var last = Open();
        Assert.Equal(["b", "c"], last.All.Select(h => h.HolderId).Order(StringComparer.Ordinal));
    }
}
