using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.PeerDownloads;

namespace Orchestrator.Tests.Unit.Worker.Images.PeerDownloads;

public sealed class LayerSharesTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-shares").FullName;
    private readonly Pins pins = new();
    private readonly FakeTimeProvider time = new();
    private readonly BlobStore blobs;
    private readonly LayerShares shares;

    public LayerSharesTests()
    {
        blobs = new(folder, pins);
        blobs.Prepare();
        shares = new(blobs, time);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void A_manager_that_only_serves_layers_forgets_those_that_no_node_has_asked_for_in_an_hour()
    {
        var (old, recent) = (Store("old"), Store("recent"));
        shares.Find(old, any: true);
        time.Advance(TimeSpan.FromMinutes(40));
        shares.Find(recent, any: true);
        time.Advance(TimeSpan.FromMinutes(40));

        shares.Find(Store("new"), any: true);

        Assert.Null(shares.Find(old, any: false));
        Assert.NotNull(shares.Find(recent, any: false));
    }

    [Fact]
    public void A_deleted_layer_is_forgotten_with_the_next_one_and_a_layer_that_is_still_arriving_is_not()
    {
        var (deleted, kept, arriving) = (Store("deleted"), Store("kept"), $"sha256:{new string('0', 64)}");
        shares.Find(deleted, any: true);
        shares.Find(kept, any: true);
        shares.Begin(arriving, new(1), Path.Combine(folder, "partial"));
        Assert.True(blobs.TryDelete(deleted));

        shares.Find(Store("new"), any: true);

        Assert.Null(shares.Find(Store("deleted"), any: false));
        Assert.NotNull(shares.Find(kept, any: false));
        Assert.NotNull(shares.Find(arriving, any: false));
    }

    private string Store(string content)
    {
        using var scope = pins.Open();
        using var writer = blobs.Writer(scope);
        writer.Write(Encoding.UTF8.GetBytes(content));
        return writer.Commit().Digest;
    }
}
