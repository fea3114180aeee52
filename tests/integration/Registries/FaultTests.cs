using System.Net;
using System.Text;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Api;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Pulls when the registry or the network fails: a pull goes on where it can, and leaves nothing where it cannot.</summary>
public sealed class FaultTests
{
    private static readonly RegistryClientSettings Quick =
        new() { Backoff = new Backoff { First = TimeSpan.FromMilliseconds(1) }, Attempts = 3 };

    [Fact]
    public async Task A_connection_that_breaks_within_a_layer_is_taken_up_where_it_broke()
    {
        await using var registry = new FaultyRegistry();
        registry.Fault = async (call, time) =>
        {
            if (!call.Request.Url!.AbsolutePath.EndsWith(registry.Layer, StringComparison.Ordinal) || time > 1)
                return false;
            await FaultyRegistry.CutAsync(call, registry.Blob(registry.Layer), 1_000_000);
            return true;
        };
        using var store = await StoreFixture.StartAsync(Quick);
        await PullAsync(store, registry.Image);
        Assert.Equal(2, registry.LayerRequests);
        Assert.Contains(
            registry.Requests, a => a.Contains("bytes=", StringComparison.Ordinal) && !a.Contains("bytes=0-", StringComparison.Ordinal));
        Assert.Equal(registry.Image, Assert.Single(await store.Store.ListAsync(default)).RepoTags.Single());
    }

    [Fact]
    public async Task A_registry_that_knows_no_ranges_is_asked_for_all_of_it_again()
    {
        await using var registry = new FaultyRegistry();
        registry.Fault = async (call, time) =>
        {
            if (!call.Request.Url!.AbsolutePath.EndsWith(registry.Layer, StringComparison.Ordinal))
                return false;
            if (time == 1)
            {
                await FaultyRegistry.CutAsync(call, registry.Blob(registry.Layer), 1_000_000);
                return true;
            }
            await call.Response.OutputStream.WriteAsync(registry.Blob(registry.Layer));
            call.Response.Close();
            return true;
        };
        using var store = await StoreFixture.StartAsync(Quick);
        await PullAsync(store, registry.Image);
        Assert.Single(await store.Store.ListAsync(default));
    }

    [Theory]
    [InlineData("changed", "content does not match its digest")]
    [InlineData("cut short", "is incomplete at registry")]
    [InlineData("broken again and again", "failed while sending layer")]
    [InlineData("missing", "not found")]
    public async Task A_layer_that_is_not_what_the_manifest_says_is_refused_and_leaves_nothing(string how, string sentence)
    {
        await using var registry = new FaultyRegistry();
        registry.Fault = async (call, _) =>
        {
            if (!call.Request.Url!.AbsolutePath.EndsWith(registry.Layer, StringComparison.Ordinal))
                return false;
            var complete = registry.Blob(registry.Layer);
            switch (how)
            {
                case "changed":
                    byte[] changed = [.. complete[..^1], (byte)~complete[^1]];
                    await call.Response.OutputStream.WriteAsync(changed);
                    break;
                case "cut short" when call.Request.Headers["Range"] is null:
                    await call.Response.OutputStream.WriteAsync(complete.AsMemory(0, 1000));
                    break;
                case "cut short":
                    call.Response.StatusCode = 416;
                    break;
                case "missing":
                    call.Response.StatusCode = 404;
                    break;
                default:
                    await FaultyRegistry.CutAsync(call, complete, 0);
                    return true;
            }
            call.Response.Close();
            return true;
        };
        using var store = await StoreFixture.StartAsync(Quick);
        var refused = await Assert.ThrowsAsync<ImageException>(() => PullAsync(store, registry.Image));
        Assert.Contains(sentence, refused.Message, StringComparison.Ordinal);
        Assert.Empty(await store.Store.ListAsync(default));
        Assert.Empty(store.Files("content/blobs/sha256"));
        Assert.Empty(store.Files("content/ingest"));
    }

    [Fact]
    public async Task A_manifest_that_is_not_of_its_digest_is_refused()
    {
        await using var registry = new FaultyRegistry();
        using var store = await StoreFixture.StartAsync(Quick);
        var refused = await Assert.ThrowsAsync<ImageException>(() => PullAsync(store, $"{registry.Address}/some/noise@{registry.Layer}"));
        Assert.Contains($"does not match its digest: expected {registry.Layer}", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_busy_registry_is_asked_again_when_it_says()
    {
        await using var registry = new FaultyRegistry();
        registry.Fault = (call, time) =>
        {
            if (time > 2)
                return Task.FromResult(false);
            call.Response.StatusCode = 429;
            call.Response.Headers["Retry-After"] = "0";
            call.Response.Close();
            return Task.FromResult(true);
        };
        using var store = await StoreFixture.StartAsync(
            Quick with { Backoff = new Backoff { First = TimeSpan.FromHours(1), Max = TimeSpan.FromHours(1) } });
        await PullAsync(store, registry.Image);
        Assert.Equal(3, registry.LayerRequests);
    }

    [Fact]
    public async Task A_registry_that_does_not_take_an_upload_is_given_up()
    {
        await using var stalled = new FaultyRegistry();
        var over = new TaskCompletionSource();
        stalled.Fault = async (call, _) =>
        {
            if (call.Request.HttpMethod == "PATCH")
            {
                await over.Task;
                return true;
            }

            call.Response.StatusCode = call.Request.HttpMethod == "POST" ? 202 : 404;
            call.Response.Headers["Location"] = "/v2/some/noise/blobs/uploads/1";
            call.Response.Close();
            return true;
        };
        using var store = await StoreFixture.StartAsync(
            Quick with { Attempts = 2, IdleTimeout = TimeSpan.FromSeconds(1), StoreTimeout = TimeSpan.FromSeconds(1) });
        await store.LoadAsync(TestImages.Busybox());
        await store.Store.TagAsync("busybox", $"{stalled.Address}/some/noise:1", default);
        var refused = await Assert.ThrowsAsync<ImageException>(
            () => store.Store.Registries.PushAsync($"{stalled.Address}/some/noise", "1", new(), store, default)
                .WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System));
        over.SetResult();
        Assert.Contains("did not answer within 1 s", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_names_the_registry_the_image_and_what_it_said()
    {
        await using var registry = new FaultyRegistry();
        registry.Fault = async (call, _) =>
        {
            call.Response.StatusCode = 403;
            await call.Response.OutputStream.WriteAsync(
                Encoding.UTF8.GetBytes("""{"errors":[{"code":"DENIED","message":"only on\u001b[31m Mondays"}]}"""));
            call.Response.Close();
            return true;
        };
        using var store = await StoreFixture.StartAsync(Quick);
        var refused = await Assert.ThrowsAsync<ImageException>(() => PullAsync(store, registry.Image));
        Assert.Equal(ImageFault.Denied, refused.Fault);
        Assert.Equal(
            $"manifest for {registry.Image}: access denied, it does not exist or may require 'login' (registry {registry.Address} answered denied: only on [31m Mondays (403 Forbidden))",
            refused.Message);
    }

    [Fact]
    public async Task Two_pulls_of_one_image_at_once_download_it_once()
    {
        await using var registry = new FaultyRegistry();
        using var store = await StoreFixture.StartAsync(Quick);
        await Task.WhenAll(PullAsync(store, registry.Image), PullAsync(store, registry.Image), PullAsync(store, registry.Image));
        Assert.Equal(1, registry.LayerRequests);
        Assert.Single(await store.Store.ListAsync(default));
    }

    [Fact]
    public async Task A_waiter_takes_over_a_pull_that_was_cancelled()
    {
        await using var registry = new FaultyRegistry();
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var go = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        registry.Fault = async (call, time) =>
        {
            if (call.Request.Url!.AbsolutePath.EndsWith(registry.Layer, StringComparison.Ordinal) && time == 1)
            {
                asked.SetResult();
                await go.Task;
            }
            return false;
        };
        using var store = await StoreFixture.StartAsync(Quick);
        using var leaving = new CancellationTokenSource();
        var first = store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, leaving.Token);
        await asked.Task;
        var second = PullAsync(store, registry.Image);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        go.SetResult();
        await second;
        Assert.Single(await store.Store.ListAsync(default));
    }

    [Fact]
    public async Task A_silent_mirror_and_one_that_lacks_the_image_are_passed_over()
    {
        await using var mirror = new FaultyRegistry { Fault = (call, _) => Respond(call, 404) };
        await using var second = new FaultyRegistry();
        var gone = FreePorts.Next();
        using var store = await StoreFixture.StartAsync(
            Quick with
            {
                Options = new() { Mirrors = [$"http://127.0.0.1:{gone}", $"http://{mirror.Address}", $"http://{second.Address}"] },
            });
        await PullAsync(store, "some/noise:1");
        Assert.Equal("some/noise:1", Assert.Single(await store.Store.ListAsync(default)).RepoTags.Single());
        Assert.Equal(1, second.LayerRequests);
    }

    [Fact]
    public async Task A_daemon_killed_within_a_pull_leaves_nothing_to_the_next_one()
    {
        await using var registry = new FaultyRegistry();
        var halfway = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        registry.Fault = async (call, time) =>
        {
            if (!call.Request.Url!.AbsolutePath.EndsWith(registry.Layer, StringComparison.Ordinal) || time > 1)
                return false;
            var complete = registry.Blob(registry.Layer);
            call.Response.ContentLength64 = complete.Length;
            await call.Response.OutputStream.WriteAsync(complete.AsMemory(0, 1_000_000));
            await call.Response.OutputStream.FlushAsync();
            halfway.SetResult();
            await end.Task;
            call.Response.Abort();
            return true;
        };
        await using var daemon = await DaemonProcess.StartAsync();
        var ingest = Path.Combine(daemon.Root, "data", "content", "ingest");
        var pull = daemon.DockerAsync("pull", registry.Image);
        await halfway.Task;
        await daemon.UntilAsync("bytes on the disk", () => Task.FromResult(Directory.EnumerateFiles(ingest).Any()));
        await daemon.KillAsync();
        end.SetResult();
        Assert.NotEqual(0, (await pull).Code);

        await daemon.RunAsync();
        Assert.Empty(Directory.EnumerateFiles(ingest));
        Assert.Empty(Directory.EnumerateFiles(Path.Combine(daemon.Root, "data", "content", "blobs", "sha256")));
        Assert.Equal((0, registry.Image + "\n"),
            (await daemon.DockerAsync("pull", "-q", registry.Image)) is var (code, output, _) ? (code, output) : default);
        Assert.Equal("", (await daemon.DockerAsync("images", "-qf", "dangling=true")).Out);
    }

    private static Task<bool> Respond(HttpListenerContext call, int status)
    {
        call.Response.StatusCode = status;
        call.Response.Close();
        return Task.FromResult(true);
    }

    private static Task<string> PullAsync(StoreFixture store, string image) =>
        store.Store.Registries.PullAsync(image, RegistryAuth.Anonymous, store, default);
}
