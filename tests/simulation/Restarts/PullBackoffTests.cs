using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Simulation.Restarts;

public sealed class PullBackoffTests
{
    private static readonly ImageException Unknown = new(ImageFault.NotFound, "unknown");
    private readonly World world = new();
    private readonly List<TimeSpan> asked = [];
    private readonly List<PullFailure?> reported = [];
    private readonly PullBackoff backoff;
    private readonly DateTimeOffset began;
    private bool isHere;
    private Func<ImageException?> response = () => Unknown;

    public PullBackoffTests()
    {
        backoff = new(world.Time, () => 0);
        began = world.Time.GetUtcNow();
    }

    [Fact]
    public void Ten_tasks_that_need_an_image_ask_its_registry_once()
    {
        response = () => null;
        var pulls = Enumerable.Range(0, 10).Select(_ => Pull(version: 1, isRepeated: false)).ToList();
        Pass(1);
        Assert.All(pulls, p => Assert.True(p.IsCompletedSuccessfully));
        Assert.Single(asked);
    }

    [Fact]
    public void Ten_refused_tasks_get_the_same_error_from_one_registry_request()
    {
        var pulls = Enumerable.Range(0, 10).Select(_ => Pull(version: 1, isRepeated: false)).ToList();
        Pass(1);
        pulls.Add(Pull(version: 1, isRepeated: false)); // one more, a moment later
        Pass(1);
        Assert.All(pulls, p => Assert.Equal("unknown", Assert.IsType<PullFailedException>(p.Exception!.InnerException).Message));
        Assert.Single(asked);
    }

    [Fact]
    public void Retry_delays_double_up_to_five_minutes()
    {
        for (var i = 0; i < 9; i++)
        {
            var pull = Pull(version: 1, isRepeated: i > 0);
            world.RunUntil(() => pull.IsCompleted, TimeSpan.FromHours(1));
            Assert.True(pull.IsFaulted);
        }

        Assert.Equal([10, 20, 40, 80, 160, 300, 300, 300], asked.Zip(asked.Skip(1), (a, b) => Math.Round((b - a).TotalSeconds)));
        Assert.Equal(16, reported.Count); // each wait, and its end
    }

    [Fact]
    public void Tasks_that_waited_together_fail_together_after_one_request()
    {
        Fail(times: 1);
        var pulls = Enumerable.Range(0, 10).Select(_ => Pull(version: 1, isRepeated: true)).ToList();
        Pass(9);
        Assert.All(pulls, p => Assert.False(p.IsCompleted));
        Pass(2);
        Assert.All(pulls, p => Assert.True(p.IsFaulted));
        Assert.Equal(2, asked.Count);
    }

    [Fact]
    public void An_update_of_the_service_pulls_at_once_and_resets_the_backoff()
    {
        Fail(times: 6);
        var waits = Pull(version: 1, isRepeated: true);
        Pass(1);
        Assert.False(waits.IsCompleted);
        var before = asked.Count;
        var updated = Pull(version: 2, isRepeated: false);
        Pass(1);
        Assert.True(updated.IsFaulted);
        Assert.Equal(before + 1, asked.Count);
        _ = Pull(version: 2, isRepeated: true);
        Pass(9);
        Assert.Equal(before + 1, asked.Count);
        Pass(2);
        Assert.Equal(before + 2, asked.Count);
    }

    [Fact]
    public void Two_services_with_the_same_image_do_not_reset_each_others_backoff()
    {
        Fail(times: 3);
        Pass(1);
        var other = Pull(version: 7, isRepeated: false, service: "other");
        Pass(1);
        Assert.True(other.IsFaulted);
        var before = asked.Count;
        for (var i = 0; i < 5; i++)
        {
            Assert.True(Ended(Pull(version: 1, isRepeated: false)).IsFaulted);
            Assert.True(Ended(Pull(version: 7, isRepeated: false, service: "other")).IsFaulted);
        }

        Assert.Equal(before, asked.Count);
    }

    [Fact]
    public void An_image_that_somebody_brings_here_ends_the_wait()
    {
        Fail(times: 6);
        var waits = Pull(version: 1, isRepeated: true);
        Pass(1);
        isHere = true;
        backoff.Forget("docker.io/library/web:1");
        Pass(0.1);
        Assert.True(waits.IsCompletedSuccessfully);
    }

    [Fact]
    public void New_credentials_are_tried_at_once()
    {
        Fail(times: 6);
        var credentials = RegistryAuth.Anonymous;
        var waits = Pull(version: 1, isRepeated: true, credentials: () => credentials);
        Pass(1);
        (response, credentials) = (() => null, new() { Username = "ann" });
        backoff.WakeWaiters();
        Pass(1);
        Assert.True(waits.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_cancelled_pull_is_taken_over_by_another_waiter()
    {
        response = () => null;
        using var leaves = new CancellationTokenSource();
        var first = Pull(version: 1, isRepeated: false, stop: leaves.Token);
        var second = Pull(version: 1, isRepeated: false);
        Pass(0.05);
        leaves.Cancel();
        Pass(1);
        Assert.True(first.IsCanceled && second.IsCompletedSuccessfully);
        Assert.Equal(2, asked.Count);
    }

    [Fact]
    public void A_registry_that_says_when_to_come_back_is_left_alone_until_then()
    {
        response = () => new ImageException(ImageFault.Busy, "busy") { RetryAfter = TimeSpan.FromMinutes(10) };
        Fail(times: 2);
        Assert.InRange((asked[1] - asked[0]).TotalSeconds, 600, 620);
    }

    private void Fail(int times)
    {
        for (var i = 0; i < times; i++)
        {
            var pull = Pull(version: 1, isRepeated: i > 0);
            world.RunUntil(() => pull.IsCompleted, TimeSpan.FromHours(1));
        }
    }

    private Task Ended(Task pull)
    {
        Pass(0.2);
        return pull;
    }

    private Task Pull(
        ulong version, bool isRepeated, string service = "svc", Func<RegistryAuth>? credentials = null, CancellationToken stop = default)
    {
        var done = new TaskCompletionSource();
        world.Post(_ => _ = RunAsync(), null);
        return done.Task;

        async Task RunAsync()
        {
            try
            {
                await backoff.PullAsync(
                    () => new()
                    {
                        Image = "web:1", Credentials = credentials?.Invoke()
                            ?? RegistryAuth.Anonymous, Service = service, Version = version, IsRepeated = isRepeated,
                    },
                    new(_ => isHere, AskAsync), failure => { reported.Add(failure); return default; }, stop);
                done.SetResult();
            }
            catch (OperationCanceledException)
            {
                done.SetCanceled(stop);
            }
            catch (PullFailedException e)
            {
                done.SetException(e);
            }
        }
    }

    private async Task AskAsync(TaskPullRequest request, CancellationToken stop)
    {
        asked.Add(world.Time.GetUtcNow() - began);
        await Task.Delay(TimeSpan.FromMilliseconds(100), world.Time, stop);
        if (response() is { } refusal)
            throw refusal;
        isHere = true;
    }

    private void Pass(double seconds) => world.RunUntil(() => false, TimeSpan.FromSeconds(seconds));
}
