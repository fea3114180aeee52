using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class SharedListingsTests
{
    private readonly FakeTimeProvider time = new();
    private readonly SharedListings listings;
    private readonly List<string> runs = [];

    public SharedListingsTests() => listings = new(time);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Volumes_that_ask_together_share_one_run_and_each_gets_its_own_snapshots()
    {
        var names = Enumerable.Range(1, 30).Select(n => $"v{n}").ToList();

        var lists = names.ConvertAll(name => listings.ListAsync("login", name, ListAsync, Stop));
        time.Advance(SharedListings.GatherTime);

        Assert.Equal(names, (await Task.WhenAll(lists)).Select(list => Assert.Single(list!).Volume));
        Assert.Equal([string.Join(' ', names)], runs);
    }

    [Fact]
    public async Task Another_password_or_repository_has_its_own_run()
    {
        Task[] lists = [listings.ListAsync("login", "a", ListAsync, Stop), listings.ListAsync("other", "b", ListAsync, Stop)];
        time.Advance(SharedListings.GatherTime);

        await Task.WhenAll(lists);
        Assert.Equal(["a", "b"], runs.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_request_neither_waits_for_a_run_that_has_begun_nor_gets_its_result()
    {
        var (begun, slow) = (new TaskCompletionSource(), new TaskCompletionSource<IReadOnlyList<BackupSnapshot>?>());
        var first = listings.ListAsync("login", "a", (_, _) =>
        {
            begun.SetResult();
            return slow.Task;
        }, Stop);
        time.Advance(SharedListings.GatherTime);
        await begun.Task.WaitAsync(TestTimeout.Default, Stop);

        var second = listings.ListAsync("login", "a", ListAsync, Stop);
        time.Advance(SharedListings.GatherTime);

        Assert.Single((await second.WaitAsync(TestTimeout.Default, Stop))!);
        slow.SetResult(null);
        Assert.Null(await first);
    }

    [Fact]
    public async Task A_failure_reaches_every_request_of_its_run()
    {
        Task[] lists =
        [
            listings.ListAsync("login", "a", (_, _) => throw new ResticException("away"), Stop),
            listings.ListAsync("login", "b", ListAsync, Stop),
        ];
        time.Advance(SharedListings.GatherTime);

        foreach (var list in lists)
            Assert.Equal("away", (await Assert.ThrowsAsync<ResticException>(() => list)).Message);
        Assert.Empty(runs);
    }

    [Fact]
    public async Task The_other_requests_go_on_if_the_first_is_cancelled()
    {
        using var leaves = new CancellationTokenSource();
        var first = listings.ListAsync("login", "a", ListAsync, leaves.Token);
        var second = listings.ListAsync("login", "b", ListAsync, Stop);

        await leaves.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        while (!second.IsCompleted)
        {
            time.Advance(SharedListings.GatherTime);
            await Task.Yield();
        }

        Assert.Equal("b", Assert.Single((await second)!).Volume);
        Assert.Equal(["b"], runs);
    }

    private Task<IReadOnlyList<BackupSnapshot>?> ListAsync(IReadOnlyList<string> volumes, CancellationToken stop)
    {
        lock (runs)
            runs.Add(string.Join(' ', volumes));
        return Task.FromResult<IReadOnlyList<BackupSnapshot>?>([.. volumes.Select(name => new BackupSnapshot { Id = "1", Volume = name })]);
    }
}
