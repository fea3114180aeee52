using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;

namespace Orchestrator.Tests.Unit.Shared.Http;

public sealed class DisconnectTests
{
    private static ApiRouter Router(CancellationToken shutdown) =>
        new("1.2.3", TimeProvider.System, NullLogger<ApiRouter>.Instance) { Shutdown = shutdown };

    [Theory]
    [InlineData("POST", false, true)]
    [InlineData("PUT", false, true)]
    [InlineData("DELETE", false, true)]
    [InlineData("GET", false, false)]
    [InlineData("POST", true, false)]
    public async Task Only_a_change_goes_on_when_its_client_disconnects(string method, bool isCancellable, bool goesOn)
    {
        using var client = new CancellationTokenSource();
        var (router, hasEnded) = (Router(CancellationToken.None), false);
        if (isCancellable)
            router.MapCancellable(method, "/things/{id}", Permission.Admin, HandleAsync);
        else
            router.Map(method, "/things/{id}", Permission.Admin, HandleAsync);
        router.Around(method, "/things/{id}", inner => request => inner(request.With("id", "other")));

        await ApiCall.SendAsync(router.Part([(method, "/things/{id}")]), method, "/things/1", stop: client.Token);

        Assert.Equal(goesOn, hasEnded);

        async Task HandleAsync(ApiRequest request)
        {
            await client.CancelAsync();
            request.Stop.ThrowIfCancellationRequested();
            hasEnded = true;
        }
    }

    [Fact]
    public async Task A_shutdown_cancels_a_change()
    {
        var (router, isCancelled) = (Router(new CancellationToken(canceled: true)), false);
        router.Map("POST", "/things", Permission.Admin, request => Task.FromResult(isCancelled = request.Stop.IsCancellationRequested));

        await ApiCall.SendAsync(router, "POST", "/things", stop: CancellationToken.None);

        Assert.True(isCancelled);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 3)]
    public async Task A_call_of_several_changes_makes_all_or_none(int madeAtDisconnect, int madeInTheEnd)
    {
        using var client = new CancellationTokenSource();
        var (router, made) = (Router(CancellationToken.None), 0);
        router.Map("POST", "/things", Permission.Admin, async request =>
        {
            for (; made < 3; made++)
            {
                if (made == madeAtDisconnect)
                    await client.CancelAsync();
                request.BeginChange();
            }
        });

        await ApiCall.SendAsync(router, "POST", "/things", stop: client.Token);

        Assert.Equal(madeInTheEnd, made);
    }
}
