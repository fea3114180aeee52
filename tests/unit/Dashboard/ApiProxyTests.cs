using System.IO.Pipelines;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Dashboard;

namespace Orchestrator.Tests.Unit.Dashboard;

public sealed class ApiProxyTests
{
    /// <summary>A page asks for a list once the response of the events has begun, so that it misses none.</summary>
    [Fact]
    public async Task A_response_without_content_yet_has_sent_its_headers()
    {
        var idle = new Pipe();
        await using var server = await DashboardServer.StartAsync(
            new DashboardOptions(),
            new DaemonClient(
                "unix:///test",
                (_, _, _, _) => Task.FromResult(
                    new HttpResponseMessage(HttpStatusCode.OK) { Content = new StreamContent(idle.Reader.AsStream()) }),
                (_, _, _) => throw new IOException("no program")),
            (_, _) => { }, TimeProvider.System, NullLoggerFactory.Instance, CancellationToken.None);
        using var browser = new HttpClient();
        (await browser.GetAsync(server.NewLoginUrl())).Dispose();

        using var response = await browser.GetAsync(server.Address + "api/events", HttpCompletionOption.ResponseHeadersRead);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        await idle.Writer.CompleteAsync();
    }
}
