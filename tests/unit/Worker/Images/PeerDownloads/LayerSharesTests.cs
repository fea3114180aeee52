using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.PeerDownloads;

namespace Orchestrator.Tests.Unit.Worker.Images.PeerDownloads;

public sealed class LayerSharesTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-shares").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void A_manager_that_only_serves_layers_forgets_those_that_no_node_has_asked_for_in_an_hour()
    {
        var (pins, time) = (new Pins(), new FakeTimeProvider());
        var blobs = new BlobStore(folder, pins);
        blobs.Prepare();
        using var scope = pins.Open();
        var (shares, old, recent) = (new LayerShares(blobs, time), Store("old"), Store("recent"));
        shares.Find(old, any: true);
        time.Advance(TimeSpan.FromMinutes(40));
        shares.Find(recent, any: true);
        time.Advance(TimeSpan.FromMinutes(40));

        shares.Find(Store("new"), any: true);

        Assert.Null(shares.Find(old, any: false));
        Assert.NotNull(shares.Find(recent, any: false));

        string Store(string content)
        {
            using var writer = blobs.Writer(scope);
            writer.Write(Encoding.UTF8.GetBytes(content));
            return writer.Commit().Digest;
        }
    }
}
