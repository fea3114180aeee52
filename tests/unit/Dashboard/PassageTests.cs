using System.IO.Pipelines;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Dashboard;

namespace Orchestrator.Tests.Unit.Dashboard;

public sealed class PassageTests
{
    /// <summary>A page asks for a list once the response of the events has begun, so that it misses none.</summary>
    [Fact]
    public async Task An_answer_that_has_nothing_to_say_yet_has_begun()
    {
        var silence = new Pipe();
        await using var server = await DashboardServer.StartAsync(
            new DashboardOptions(),
            new DaemonDoor(
                "unix:///test",
                (_, _, _, _) => Task.FromResult(
                    new HttpResponseMessage(HttpStatusCode.OK) { Content = new StreamContent(silence.Reader.AsStream()) }),
                (_, _, _) => throw new IOException("no program")),
            (_, _) => { }, TimeProvider.System, NullLoggerFactory.Instance, CancellationToken.None);
        using var browser = new HttpClient();
        (await browser.GetAsync(server.NewEntry())).Dispose();

        using var answer = await browser.GetAsync(server.Address + "api/events", HttpCompletionOption.ResponseHeadersRead);

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        await silence.Writer.CompleteAsync();
    }
}
