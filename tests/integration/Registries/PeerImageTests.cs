using System.Net;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Images that workers serve. Their registry does not exist.</summary>
public sealed class PeerImageTests
{
    private const string Name = "localhost:1/app:1";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_copy_has_all_platforms_and_a_tasks_copy_of_one_can_prove_its_digest()
    {
        await using var world = await SharingWorld.StartAsync(3);
        var id = await world.Members[0].Store.BuildAsync(
            "FROM scratch\nCOPY a /\n", new ChrootRunner(),
            new() { Context = Stream.Null, Tags = [Name], Platforms = [Platforms.Host, Platforms.Parse("linux/arm/v7")] },
            TestImages.TextFile("a", "a"));
        var image = $"{Name}@{id}";
        Assert.True((await Images(world, 0).CheckAsync(new([image, "other:1"]), Stop)).Held is [{ IsLocal: true }]);

        Assert.True((await Images(world, 1, At(world, 0)).FetchAsync(new(image), Stop)).IsPartial);
        await world.Members[1].Store.Store.PruneAsync(new() { All = true, Needed = [image] }, Stop);
        Assert.True((await Images(world, 2, At(world, 1)).FetchAsync(new(image), Stop)).IsPartial);
        Assert.Equal(new(image, id) { IsBuilt = true }, await Images(world, 2).FetchAsync(new(image) { From = At(world, 1, 0) }, Stop));
    }

    [Fact]
    public async Task A_workers_image_is_taken_only_if_it_matches_the_id_that_a_manager_confirmed()
    {
        await using var world = await SharingWorld.StartAsync(3);
        var id = await LoadAsync(world, 0, Name, "right");
        await LoadAsync(world, 1, Name, "other");

        foreach (var from in (ImageLocations[])[At(world, 0), At(world, 1) with { ImageId = id }])
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => Images(world, 2).FetchAsync(new(Name) { From = from }, Stop));
            Assert.Contains("cannot be verified", refusal.Detail, StringComparison.Ordinal);
        }

        foreach (var name in (string[])[id, Name])
            Assert.Equal(id, (await Images(world, 2).FetchAsync(new(name) { From = At(world, 1, 0) with { ImageId = id } }, Stop)).Id);
    }

    [Fact]
    public async Task The_path_of_one_image_gives_no_content_of_another()
    {
        await using var world = await SharingWorld.StartAsync(1);
        var (own, other) = (await LoadAsync(world, 0, Name, "own"), await LoadAsync(world, 0, "other:1", "other"));
        using var client = new HttpClient { BaseAddress = PeerImagePaths.Endpoints(Name, At(world, 0), (_, _) => null!).Single().Address };
        foreach (var (digest, status) in new[] { (own, HttpStatusCode.OK), (other, HttpStatusCode.NotFound) })
        {
            using var response = await client.GetAsync($"v2/app/blobs/{digest}", Stop);
            Assert.Equal(status, response.StatusCode);
        }
    }

    private static Task<string> LoadAsync(SharingWorld world, int member, string name, string text) =>
        world.Members[member].Store.LoadAsync(TestImages.Archive(name, new(), [TestImages.TextFile("text", text)]));

    private static ImageLocations At(SharingWorld world, params int[] members) =>
        new() { Peers = [.. members.Select(member => new ImagePeer(new(world.Members[member].Id), world.Members[member].Address))] };

    private static NodeImages Images(SharingWorld world, int member, ImageLocations? located = null) =>
        new(world.Members[member].Store.Store, () => [], (_, _) => Task.FromResult(located ?? new()));
}
