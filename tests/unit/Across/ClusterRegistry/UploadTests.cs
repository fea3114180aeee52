using System.Security.Cryptography;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Across.ClusterRegistry;

/// <summary>Pushes that go wrong: the registry refuses them with an error, keeps nothing half, and the client can go on.</summary>
public sealed class UploadTests
{
    private const string Uploads = "/v2/app/blobs/uploads/";
    private readonly byte[] content = RandomNumberGenerator.GetBytes(10_000);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(9_999)]
    public async Task A_transfer_that_ends_at_any_byte_goes_on_after_it(int end)
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var location = (await world.CallAsync("n1", "POST", Uploads)).Location;
        Assert.Equal(500, (await world.SendAsync("n1", "PATCH", location, new RegistryWorld.BrokenStream(content[..end]))).Status);

        var there = await world.CallAsync("n1", "GET", location);
        Assert.Equal((204, $"0-{Math.Max(0, end - 1)}"), (there.Status, there.Headers.Range.ToString()));
        var done = await world.CallAsync("n1", "PUT", $"{location}?digest={RegistryWorld.Digest(content)}", content[end..], null,
            ("Content-Range", $"{end}-{content.Length - 1}"));
        Assert.True(done.Status == 201, done.Text);
        Assert.Equal(content, (await world.CallAsync("n1", "GET", done.Location)).Body);
    }

    [Fact]
    public async Task Content_with_another_digest_than_named_is_refused_and_deleted()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var named = RegistryWorld.Digest([1]);
        var response = await world.CallAsync("n1", "POST", $"{Uploads}?digest={named}", content);
        Assert.Equal(400, response.Status);
        Assert.Contains("DIGEST_INVALID", response.Text, StringComparison.Ordinal);
        Assert.Contains(RegistryWorld.Digest(content), response.Text, StringComparison.Ordinal);
        Assert.Empty(world.ImagesOf("n1").Content.RegistryBlobs.All());
        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(world.ImagesOf("n1").Content.RegistryBlobs.Root, "ingest")));
    }

    [Fact]
    public async Task Content_that_breaks_off_in_a_single_call_leaves_nothing()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var response = await world.SendAsync(
            "n1", "POST", $"{Uploads}?digest={RegistryWorld.Digest(content)}", new RegistryWorld.BrokenStream(content[..5000]));
        Assert.Equal(500, response.Status);
        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(world.ImagesOf("n1").Content.RegistryBlobs.Root, "ingest")));
    }

    [Fact]
    public async Task Chunks_out_of_order_are_refused_and_change_nothing()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var location = (await world.CallAsync("n1", "POST", Uploads)).Location;
        Assert.Equal(202, (await world.CallAsync("n1", "PATCH", location, content[..100], null, ("Content-Range", "0-99"))).Status);
        var early = await world.CallAsync("n1", "PATCH", location, content[200..300], null, ("Content-Range", "200-299"));
        Assert.Equal(416, early.Status);
        Assert.Contains("the upload has 100 bytes", early.Text, StringComparison.Ordinal);
        Assert.Equal(400, (await world.CallAsync("n1", "PATCH", location, content[100..200], null, ("Content-Range", "100-120"))).Status);
        Assert.Equal("0-99", (await world.CallAsync("n1", "GET", location)).Headers.Range);
    }

    [Theory]
    [InlineData("/v2/../../etc/manifests/1", "NAME_INVALID")]
    [InlineData("/v2/a/../b/blobs/uploads/", "NAME_INVALID")]
    [InlineData("/v2/App/manifests/1", "NAME_INVALID")]
    [InlineData("/v2/app/manifests/..", "TAG_INVALID")]
    [InlineData("/v2/app/blobs/sha256:../../../etc/passwd", "DIGEST_INVALID")]
    [InlineData("/v2/app/blobs/uploads/../../x", "UNKNOWN")]
    public async Task Names_that_could_leave_the_store_are_refused(string path, string code)
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var response = await world.CallAsync("n1", path.EndsWith("uploads/", StringComparison.Ordinal) ? "POST" : "GET", path);
        Assert.InRange(response.Status, 400, 404);
        Assert.Contains(code, response.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manifest_names_only_what_was_pushed()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var response = await world.CallAsync(
            "n1", "PUT", "/v2/app/manifests/1", RegistryWorld.Manifest([1], [2], [3]), null,
            ("Content-Type", "application/vnd.oci.image.manifest.v1+json"));
        Assert.Equal(400, response.Status);
        Assert.All(new byte[][] { [1], [2], [3] },
            blob => Assert.Contains(RegistryWorld.Digest(blob), response.Text, StringComparison.Ordinal));
        Assert.Empty(world.State.Repositories);
    }

    [Fact]
    public async Task A_manifest_over_the_limit_is_refused_before_it_has_arrived()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var response = await world.SendAsync("n1", "PUT", "/v2/app/manifests/1", new Endless());
        Assert.Equal(413, response.Status);
        Assert.Contains("4 MiB", response.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_pushes_of_one_tag_at_once_leave_it_at_one_of_them_and_both_images_whole()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 3, copies: 2);
        var pushed = await Task.WhenAll(world.PushAsync("n1", "app:1", [1, 1]), world.PushAsync("n2", "app:1", [2, 2]));
        var tag = (await world.CallAsync("n3", "HEAD", "/v2/app/manifests/1")).Headers["Docker-Content-Digest"].ToString();
        Assert.Contains(tag, pushed.Select(p => p.Manifest));
        foreach (var (manifest, layer) in pushed)
        {
            Assert.Equal(200, (await world.CallAsync("n3", "GET", $"/v2/app/manifests/{manifest}")).Status);
            Assert.Equal(200, (await world.CallAsync("n3", "GET", $"/v2/app/blobs/{layer}")).Status);
        }
    }

    [Fact]
    public async Task A_token_opens_only_what_it_is_for()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var (manifest, layer) = await world.PushAsync("n1", "secret/app:1", [7]);
        await world.PushAsync("n1", "team/app:1", [8]);
        var (reads, writes) = (world.AddToken(new() { Repositories = "team/*" }),
            world.AddToken(new() { Access = RegistryAccess.Push, Repositories = "team/*" }));

        Assert.Equal(401, (await world.CallAsync("n1", "GET", "/v2/", token: "orchreg-guessed")).Status);
        Assert.Equal(200, (await world.CallAsync("n1", "GET", "/v2/team/app/manifests/1", token: reads)).Status);
        Assert.Equal(403, (await world.CallAsync("n1", "GET", $"/v2/secret/app/manifests/{manifest}", token: reads)).Status);
        Assert.Equal(403, (await world.CallAsync("n1", "POST", "/v2/team/app/blobs/uploads/", token: reads)).Status);
        Assert.Equal("""{"repositories":["team/app"]}""", (await world.CallAsync("n1", "GET", "/v2/_catalog", token: reads)).Text);

        // A client that knows a digest does not get the content through another repository.
        Assert.Equal(404, (await world.CallAsync("n1", "GET", $"/v2/team/app/blobs/{layer}", token: writes)).Status);
        Assert.Equal(
            202, (await world.CallAsync("n1", "POST", $"/v2/team/app/blobs/uploads/?mount={layer}&from=secret/app", token: writes)).Status);
        Assert.Equal(202, (await world.CallAsync("n1", "POST", $"/v2/team/app/blobs/uploads/?mount={layer}", token: writes)).Status);
    }

    private sealed class Endless : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            ValueTask.FromResult(buffer.Length);
    }
}
