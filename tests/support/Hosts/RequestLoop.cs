using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Support;

/// <summary>An external client that repeats a request.</summary>
internal static class RequestLoop
{
    /// <summary>The minimum number of requests, even if the loop is stopped earlier, as on a slow machine.</summary>
    private const int MinRequests = 50;

    /// <summary>One request after the other on new connections from outside the host; returns those that got no response.</summary>
    /// <param name="url">What is asked for.</param>
    /// <param name="stop">Ends the asking.</param>
    /// <param name="connect">Another way there than this machine's.</param>
    internal static async Task<List<string>> RunAsync(string url, CancellationToken stop, RpcConnect? connect = null)
    {
        List<string> failed = [];
        using var handler = new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.Zero };
        if (connect is not null)
            handler.ConnectCallback = async (_, cancel) => await connect(cancel);
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromMinutes(1) };
        for (var asked = 0; asked < MinRequests || !stop.IsCancellationRequested; asked++)
        {
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { ConnectionClose = true } };
                using var response = await http.SendAsync(request, CancellationToken.None);
                response.EnsureSuccessStatusCode();
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                failed.Add($"{TimeProvider.System.GetUtcNow():HH:mm:ss.fff} {e.Message}");
            }
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, CancellationToken.None);
        }
        return failed;
    }
}
