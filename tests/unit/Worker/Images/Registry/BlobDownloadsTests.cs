using System.Collections.Concurrent;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Unit.Worker.Images.Registry;

public sealed class BlobDownloadsTests
{
    [Fact]
    public async Task The_number_at_the_same_time_can_grow_and_shrink_while_downloads_run()
    {
        using var downloads = new BlobDownloads(maxConcurrent: 1);
        var running = new ConcurrentDictionary<string, TaskCompletionSource>(StringComparer.Ordinal);
        var here = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        var all = new[] { "a", "b", "c", "d" }.Select(Begin).ToList();
        Assert.Equal(["a"], running.Keys);
        downloads.SetLimit(3);
        await Until(3);
        downloads.SetLimit(1);
        await EndAsync("a");
        await EndAsync("b");
        Assert.Equal(["c"], running.Keys);
        await EndAsync("c");
        await Until(1);
        await EndAsync("d");
        await Task.WhenAll(all);

        Task Begin(string digest) => downloads.EnsureAsync(
            digest, () => here.ContainsKey(digest), () => (running[digest] = new()).Task, TestContext.Current.CancellationToken);

        async Task EndAsync(string digest)
        {
            running.TryRemove(digest, out var download);
            here[digest] = true;
            download!.SetResult();
            await all[digest[0] - 'a'];
        }

        async Task Until(int count)
        {
            while (running.Count != count)
                await Task.Yield();
        }
    }
}
