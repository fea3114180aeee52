using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Orchestrator.Files.Archives;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Layers that the members of a cluster exchange.</summary>
public sealed class SharingTests
{
    private const int Megabytes = 24;

    [Fact]
    public async Task Members_that_pull_at_the_same_time_take_load_off_the_manager()
    {
        // Alone it would send three times the image in every round. On a busy machine, late chunks are sent twice in some.
        var sent = long.MaxValue;
        for (var round = 0; round < 5 && sent > Megabytes * 5 / 2; round++)
        {
            await using var world = await StartAsync(members: 4);
            await Task.WhenAll(Enumerable.Range(1, 3).Select(m => world.PullAsync(m, "big:1")));
            sent = world.Members[0].Sent >> 20;
            await CheckAsync(world, 1, 2, 3);
        }

        Assert.InRange(sent, Megabytes, Megabytes * 5 / 2);
    }

    [Fact]
    public async Task A_member_that_sends_other_bytes_is_replaced()
    {
        await using var world = await StartAsync(members: 3);
        await world.PullAsync(1, "big:1");
        var asked = 0;
        world.Members[1].Fault = async http =>
        {
            asked++;
            http.Response.Headers["Orch-Piece"] = "20";
            http.Response.ContentLength = 1 << 20;
            await http.Response.Body.WriteAsync(new byte[1 << 20]);
            return true;
        };
        var compared = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var hold = Hold(compared.Task);
        world.Members[0].Fault = http =>
        {
            if (http.Request.Path.Value!.EndsWith("/20", StringComparison.Ordinal)) // the chunk's checksum
                compared.TrySetResult();
            return hold(http);
        };
        await world.PullAsync(2, "big:1");
        Assert.InRange(asked, 1, 2);
        await CheckAsync(world, 2);
    }

    [Fact]
    public async Task The_manager_sends_the_chunks_of_a_member_that_dies()
    {
        await using var world = await StartAsync(members: 3);
        await world.PullAsync(1, "big:1");
        var asked = 0;
        var died = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Members[0].Fault = Hold(died.Task);
        world.Members[1].Fault = http =>
        {
            if (++asked <= 3)
                return Task.FromResult(false);
            http.Abort();
            died.TrySetResult();
            return Task.FromResult(true);
        };
        await world.PullAsync(2, "big:1");
        Assert.True(asked > 3);
        await CheckAsync(world, 2);
    }

    /// <summary>The manager of an older release does not know the calls.</summary>
    [Fact]
    public async Task An_older_manager_sends_the_layer_as_before()
    {
        await using var world = await StartAsync(members: 2);
        world.Members[0].Fault = async http => http.Request.Path.StartsWithSegments("/layers") && await RefuseAsync(http);
        await world.PullAsync(1, "big:1");
        await CheckAsync(world, 1);
    }

    /// <summary>The manager sends checksums and one chunk. More chunks wait, so that it cannot outrun a member.</summary>
    private static Func<HttpContext, Task<bool>> Hold(Task until)
    {
        var asked = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        return async http =>
        {
            if (http.Request.Path.StartsWithSegments("/layers") && !asked.TryAdd(http.Request.Path.Value!, true))
                await until.WaitAsync(http.RequestAborted);
            return false;
        };
    }

    private static Task<bool> RefuseAsync(HttpContext http)
    {
        http.Response.StatusCode = StatusCodes.Status403Forbidden;
        return Task.FromResult(true);
    }

    private static async Task<SharingWorld> StartAsync(int members)
    {
        var world = await SharingWorld.StartAsync(members);
        (TarEntry, byte[]) file = TestImages.BinaryFile("data", RandomNumberGenerator.GetBytes(Megabytes << 20));
        await world.Members[0].Store.LoadAsync(TestImages.Archive("big:1", new(), [file]));
        return world;
    }

    private static async Task CheckAsync(SharingWorld world, params int[] members)
    {
        var image = await world.Members[0].Store.Store.InspectAsync("big:1", TestContext.Current.CancellationToken);
        foreach (var member in members)
            Assert.Equal(
                image.Id, (await world.Members[member].Store.Store.InspectAsync("big:1", TestContext.Current.CancellationToken)).Id);
    }
}
