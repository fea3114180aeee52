using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Remote;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class HttpDownloadTests
{
    [Fact]
    public async Task A_server_that_refuses_the_connection_is_reported_in_the_words_that_scripts_match()
    {
        using var closed = new Socket(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var url = $"http://127.0.0.1:{((IPEndPoint)closed.LocalEndPoint!).Port}/a.tar";

        var failure = await Assert.ThrowsAsync<ImageException>(
            () => HttpDownload.FetchAsync(url, "unused", checksum: null, space: null, TestContext.Current.CancellationToken));

        Assert.StartsWith($"{url} cannot be downloaded: dial tcp: ", failure.Message, StringComparison.Ordinal);
    }
}
