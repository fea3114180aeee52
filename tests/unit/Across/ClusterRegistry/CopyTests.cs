using System.Security.Cryptography;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.ClusterRegistry;

namespace Orchestrator.Tests.Unit.Across.ClusterRegistry;

/// <summary>Images outlive the nodes that received them, and only as many nodes keep them as stated.</summary>
public sealed class CopyTests
{
    private readonly byte[] layer = RandomNumberGenerator.GetBytes(600_000);

    [Fact]
    public async Task A_push_ends_when_the_stated_number_of_nodes_has_everything()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 5, copies: 3);
        var (manifest, layer) = await world.PushAsync("n1", "app:1", this.layer);
        // And the node that received it, for a while.
        Assert.All([manifest, layer], digest => Assert.InRange(world.Having(digest).Count, 3, 4));
    }

    [Fact]
    public async Task Another_node_takes_the_copy_of_one_that_does_not_answer()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 4, copies: 2);
        world.Silent.UnionWith([new("n2"), new("n3")]);
        var (_, layer) = await world.PushAsync("n1", "app:1", this.layer);
        Assert.Equal(["n1", "n4"], world.Having(layer));
    }

    [Fact]
    public async Task A_push_is_refused_while_nodes_that_are_up_do_not_take_their_copies()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 3, copies: 3);
        world.Silent.Add(new("n2"));
        var refusal = await Record.ExceptionAsync(() => world.PushAsync("n1", "app:1", layer));
        Assert.Contains("only 2 of 3 copies could be stored", refusal?.Message, StringComparison.Ordinal);
        Assert.Equal(404, (await world.CallAsync("n1", "GET", "/v2/app/manifests/1")).Status);
    }

    [Fact]
    public async Task A_node_keeps_its_copy_while_the_node_that_should_have_it_does_not_confirm_that()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 2, copies: 1);
        world.Silent.Add(new("n2"));
        var digests = new List<string>();
        for (byte i = 0; i < 6; i++)
            digests.Add((await world.PushAsync("n1", $"app:{i}", [i, 1])).Layer);
        Assert.Contains(digests, d => BlobReplicationPlan.Rank(d, world.Table.Nodes.Select(n => n.Id))[0].Value == "n2");
        await TurnAsync(world);
        world.Time.Advance(TimeSpan.FromHours(3));
        await TurnAsync(world);
        Assert.All(digests, d => Assert.Contains("n1", world.Having(d)));
    }

    [Fact]
    public async Task A_pull_goes_on_when_the_node_that_serves_it_dies()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 4, copies: 2);
        var (_, layer) = await world.PushAsync("n1", "app:1", this.layer);
        var asked = world.Table.Nodes.First(n => !world.Having(layer).Contains(n.Id.Value)).Id.Value;
        world.BreaksAfter[BlobReplicationPlan.Sources(layer, new(asked), [.. world.Table.Nodes.Select(n => n.Id)], copies: 2)[0]] = 300_001;
        var response = await world.CallAsync(asked, "GET", $"/v2/app/blobs/{layer}", token: world.AddToken(new()));
        Assert.Equal(this.layer, response.Body);
    }

    [Fact]
    public async Task A_node_deletes_what_others_keep_and_what_nothing_names_after_the_grace_only()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 3, copies: 1);
        var digests = new List<string>();
        for (byte i = 0; i < 6; i++)
            digests.Add((await world.PushAsync("n1", $"app:{i}", [i, 1])).Layer);
        await world.CallAsync("n1", "POST", $"/v2/app/blobs/uploads/?digest={RegistryWorld.Digest([9])}", [9]); // a push that never ends
        await TurnAsync(world);
        Assert.All(digests, d => Assert.Contains("n1", world.Having(d)));

        world.Time.Advance(TimeSpan.FromHours(3));
        await TurnAsync(world);
        Assert.All(digests, d =>
            Assert.Equal([BlobReplicationPlan.Rank(d, world.Table.Nodes.Select(n => n.Id))[0].Value], world.Having(d)));
        Assert.Empty(world.Having(RegistryWorld.Digest([9])));
        await Assert.AllAsync(digests, async d => Assert.Equal(200, (await world.CallAsync("n2", "GET", $"/v2/app/blobs/{d}")).Status));
    }

    [Fact]
    public async Task What_a_lost_node_kept_is_copied_after_a_while()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 4, copies: 2);
        var (_, layer) = await world.PushAsync("n1", "app:1", this.layer);
        var lost = BlobReplicationPlan.Rank(layer, world.Table.Nodes.Select(n => n.Id))[0];
        world.Silent.Add(lost);
        world.Change(t => t with { Nodes = [.. t.Nodes.Select(n => n with { Up = n.Id != lost })] });
        var next = BlobReplicationPlan.Rank(layer, world.Table.Nodes.Select(n => n.Id).Where(n => n != lost)).Take(2).Select(n => n.Value);
        await TurnAsync(world, lost);
        world.Time.Advance(TimeSpan.FromMinutes(11));
        await TurnAsync(world, lost);
        Assert.Subset(world.Having(layer).ToHashSet(), next.ToHashSet());
    }

    [Fact]
    public async Task Content_that_the_engine_has_is_one_file_with_two_names()
    {
        await using var world = await RegistryWorld.StartAsync(nodes: 1, copies: 1);
        var images = world.ImagesOf("n1").Content;
        using var scope = images.Pins.Open();
        var blob = images.Blobs.Put(layer, scope);
        Assert.Equal(200, (await world.CallAsync("n1", "HEAD", $"/v2/app/blobs/{blob.Digest}")).Status); // so a push does not send it
        File.Delete(images.Blobs.PathOf(blob.Digest));
        Assert.Equal(layer, (await world.CallAsync("n1", "GET", $"/v2/app/blobs/{blob.Digest}")).Body);
        Assert.Equal(404, (await world.CallAsync("n1", "HEAD", $"/v2/other/blobs/{blob.Digest}", token: world.AddToken(new()))).Status);
    }

    /// <summary>Lets the loops of all nodes run once.</summary>
    private static async Task TurnAsync(RegistryWorld world, NodeId? except = null)
    {
        foreach (var node in world.Table.Nodes.Where(n => n.Id != except))
            await world[node.Id.Value].TurnAsync(TestContext.Current.CancellationToken);
    }
}
