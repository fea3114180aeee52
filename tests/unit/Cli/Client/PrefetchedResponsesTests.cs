using Microsoft.Extensions.Time.Testing;
using Orchestrator.Cli.Client;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class PrefetchedResponsesTests
{
    private static readonly GetRequest Services = new("/services"), Tasks = new("/tasks");

    private readonly FakeTimeProvider time = new();
    private readonly PrefetchedResponses responses;
    private int sent;

    public PrefetchedResponsesTests() => responses = new(time);

    [Fact]
    public async Task The_requests_are_under_way_at_once_and_each_response_is_used_once()
    {
        using var both = new Barrier(2);
        await responses.FetchAsync(
            [Services, Tasks, Services],
            request =>
            {
                both.SignalAndWait(TestContext.Current.CancellationToken);
                return new(200, request.Path, [], KeepAlive: true);
            },
            TestContext.Current.CancellationToken);
        Assert.Equal("/tasks", responses.Take(HttpMethod.Get, Tasks)?.Reason);
        Assert.Null(responses.Take(HttpMethod.Get, Tasks));
        Assert.Equal("/services", responses.Take(HttpMethod.Get, Services)?.Reason);
    }

    [Fact]
    public async Task No_response_is_used_after_a_change()
    {
        await responses.FetchAsync([Services], _ => new(200, "", [], KeepAlive: true), TestContext.Current.CancellationToken);
        Assert.Null(responses.Take(HttpMethod.Post, Tasks));
        Assert.Null(responses.Take(HttpMethod.Get, Services));
    }

    [Fact]
    public async Task A_response_is_fetched_again_only_if_it_was_used_or_is_old()
    {
        await FetchAsync(Services);
        await FetchAsync(Tasks);
        await FetchAsync(Services);
        Assert.Equal("1", responses.Take(HttpMethod.Get, Services)?.Reason);
        await FetchAsync(Services);
        Assert.Equal("3", responses.Take(HttpMethod.Get, Services)?.Reason);

        time.Advance(PrefetchedResponses.MaxAge);
        await FetchAsync(Tasks);
        Assert.Equal("4", responses.Take(HttpMethod.Get, Tasks)?.Reason);
    }

    [Fact]
    public async Task A_response_is_reused_on_request_while_it_is_recent()
    {
        await FetchAsync(Services);
        Assert.Null(responses.Take(HttpMethod.Post, Tasks));
        responses.Reuse(Services);
        Assert.Equal("1", responses.Take(HttpMethod.Get, Services)?.Reason);

        time.Advance(PrefetchedResponses.MaxAge);
        responses.Reuse(Services);
        Assert.Null(responses.Take(HttpMethod.Get, Services));
    }

    private Task FetchAsync(GetRequest request) =>
        responses.FetchAsync([request], _ => new(200, $"{++sent}", [], KeepAlive: true), TestContext.Current.CancellationToken);
}
