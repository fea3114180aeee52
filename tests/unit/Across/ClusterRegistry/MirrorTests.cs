using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.ClusterRegistry.Mirrors;

namespace Orchestrator.Tests.Unit.Across.ClusterRegistry;

/// <summary>Images of other registries in the cluster's own one.</summary>
public sealed class MirrorTests
{
    /// <summary>Nothing listens there, so the other registry is away.</summary>
    private const string Away = "http://127.0.0.1:1";

    private const string Manifest = "application/vnd.oci.image.manifest.v1+json";

    private static readonly RegistryMirror Hub = new() { Registry = "docker.io", Address = Away };

    private static readonly RegistryMirror Partner = new() { Registry = "registry.example:5001", Address = Away };

    [Theory]
    [InlineData("docker.io/busybox", null, "docker.io/library/busybox")]
    [InlineData("registry.example-5001/busybox", null, "registry.example-5001/busybox")]
    [InlineData("team/app", "registry.example:5001", "registry.example-5001/team/app")]
    [InlineData("busybox", "docker.io", "docker.io/library/busybox")]
    [InlineData("busybox", null, null)]
    [InlineData("quay.io/team/app", null, null)]
    [InlineData("team/app", "node1:5000", null)]
    public void A_mirror_is_named_by_folder_or_by_the_registry_that_the_client_would_ask(
        string repository, string? registry, string? local) =>
        Assert.Equal(local, MirrorPlan.Find(repository, registry, [Hub, Partner])?.Local);

    [Fact]
    public async Task While_the_other_registry_is_away_every_node_serves_what_was_fetched_to_everybody()
    {
        await using var world = await StartAsync();
        foreach (var node in new[] { "n1", "n2", "n3" })
        {
            var manifest = await world.CallAsync(node, "GET", "/v2/library/app/manifests/1", token: "guest");
            Assert.True(manifest.Status == 200, manifest.Text);
            var layer = RegistryWorld.Digest([1, 2, 3]);
            Assert.Equal([1, 2, 3], (await world.CallAsync(node, "GET", $"/v2/library/app/blobs/{layer}", token: "guest")).Body);
        }

        var missing = await world.CallAsync("n1", "GET", "/v2/library/other/manifests/1", token: "guest");
        Assert.Equal(503, missing.Status);
        Assert.Contains("127.0.0.1:1", missing.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_without_a_token_gets_nothing_of_the_cluster_itself()
    {
        await using var world = await StartAsync();
        var own = await world.CallAsync("n1", "GET", "/v2/team/app/manifests/1");
        Assert.Equal(200, own.Status);
        // Asks the other registry.
        Assert.Equal(503, (await world.CallAsync("n1", "GET", "/v2/team/app/manifests/1", token: "guest")).Status);
        Assert.NotEqual(
            200, (await world.CallAsync("n1", "GET", $"/v2/library/app/blobs/{RegistryWorld.Digest([4, 5])}", token: "guest")).Status);
        Assert.Equal(403, (await world.CallAsync("n1", "GET", "/v2/team/app/tags/list", token: "guest")).Status);
        Assert.Equal("""{"repositories":[]}""", (await world.CallAsync("n1", "GET", "/v2/_catalog", token: "guest")).Text);
        Assert.Equal(403, (await world.CallAsync("n1", "POST", "/v2/team/app/blobs/uploads/", token: "guest")).Status);
    }

    [Fact]
    public async Task A_client_gets_a_bearer_token_for_its_password_and_cannot_push_to_a_mirror()
    {
        await using var world = await StartAsync();
        var token = world.AddToken(new() { Access = RegistryAccess.Push });
        Assert.Contains(token, (await world.CallAsync("n1", "GET", "/v2/token", token: token)).Text, StringComparison.Ordinal);
        Assert.Equal(401, (await world.CallAsync("n1", "GET", "/v2/token", token: "wrong")).Status);
        var refused = await world.CallAsync("n1", "POST", "/v2/docker.io/library/app/blobs/uploads/", token: token);
        Assert.Equal(403, refused.Status);
        Assert.Contains("mirrors docker.io", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Signatures_are_listed_as_the_other_registry_has_them_and_while_it_is_away_as_they_were_fetched()
    {
        var app = RegistryWorld.Digest([7]);
        var list = $$"""{"schemaVersion":2,"manifests":[{{Entry("signature")}},{{Entry("sbom")}}]}""";
        var asked = 0;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore();
        await using var hub = builder.Build();
        hub.Urls.Add("http://127.0.0.1:0");
        hub.Run(async http =>
        {
            asked++;
            // As many registries, it has the list under a tag alone.
            if (http.Request.Path.Value!.EndsWith($"/manifests/{app.Replace(':', '-')}", StringComparison.Ordinal))
                await http.Response.WriteAsync(list);
            else
                http.Response.StatusCode = 404;
        });
        await hub.StartAsync(TestContext.Current.CancellationToken);
        await using var world = await StartAsync();
        var fetched = Encoding.UTF8.GetBytes($$$"""{"schemaVersion":2,"mediaType":"{{{Manifest}}}","artifactType":"fetched","config":{"mediaType":"application/vnd.oci.empty.v1+json","digest":"{{{RegistryWorld.Digest("{}"u8.ToArray())}}}","size":2},"layers":[],"subject":{"mediaType":"{{{Manifest}}}","digest":"{{{app}}}","size":1}}""");
        world.Change(t => t with { Spec = t.Spec! with { Mirrors = [] } });
        Assert.Equal(
            201,
            (await world.CallAsync("n1", "PUT", $"/v2/docker.io/library/app/manifests/{RegistryWorld.Digest(fetched)}", fetched, null,
                ("Content-Type", Manifest))).Status);
        world.Change(t => t with { Spec = t.Spec! with { Mirrors = [Hub with { Address = hub.Urls.Single() }] } });
        Task<RegistryWorld.Response> AskAsync(string node) =>
            world.CallAsync(node, "GET", $"/v2/library/app/referrers/{app}?artifactType=signature", token: "guest");

        foreach (var node in new[] { "n1", "n2", "n3" })
        {
            var response = await AskAsync(node);
            Assert.Equal(
                $$"""{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[{{Entry("signature")}}]}""",
                response.Text);
            Assert.Equal("artifactType", response.Headers["OCI-Filters-Applied"]);
        }

        Assert.Equal(2, asked); // one node asked, once for all
        await hub.StopAsync(TestContext.Current.CancellationToken);
        world.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.Contains("\"fetched\"", (await world.CallAsync("n2", "GET", $"/v2/library/app/referrers/{app}", token: "guest")).Text,
            StringComparison.Ordinal);
        Assert.Equal(
            503, (await world.CallAsync("n2", "GET", $"/v2/library/app/referrers/{RegistryWorld.Digest([8])}", token: "guest")).Status);

        static string Entry(string type) => $$"""{"mediaType":"{{Manifest}}","digest":"{{RegistryWorld.Digest(Encoding.UTF8.GetBytes(type))}}","size":5,"artifactType":"{{type}}"}""";
    }

    [Fact]
    public async Task A_client_may_send_its_password_or_a_token_for_it()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var token = world.AddToken(new() { Access = RegistryAccess.Pull });
        var refused = await world.CallAsync("n1", "GET", "/v2/", token: "wrong");
        Assert.Equal((401, 2), (refused.Status, refused.Headers.WWWAuthenticate.Count));
        Assert.StartsWith("Bearer realm=", refused.Headers.WWWAuthenticate[1], StringComparison.Ordinal);
        Assert.Contains(token, (await world.CallAsync("n1", "GET", "/v2/token", token: token)).Text, StringComparison.Ordinal);
        Assert.Equal(401, (await world.CallAsync("n1", "GET", "/v2/token", token: "")).Status);
    }

    /// <summary>Three nodes that have fetched <c>app:1</c> of Docker Hub, and have an image of their own.</summary>
    private static async Task<RegistryWorld> StartAsync()
    {
        var world = await RegistryWorld.StartAsync(nodes: 3, copies: 1);
        await world.PushAsync("n1", "docker.io/library/app:1", [1, 2, 3]);
        await world.PushAsync("n1", "team/app:1", [4, 5]);
        world.Change(t => t with { Spec = t.Spec! with { Mirrors = [Hub] } });
        return world;
    }
}
