using Orchestrator.Cli.Client;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class PrefetchedResponsesTests
{
    private static readonly GetRequest Services = new("/services"), Tasks = new("/tasks");

    private readonly PrefetchedResponses responses = new();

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
}
