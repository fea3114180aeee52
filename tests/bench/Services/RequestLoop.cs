using System.Net.Sockets;

namespace Orchestrator.Tests.Bench.Services;

/// <summary>A request that got no response.</summary>
internal sealed record LostRequest(DateTimeOffset Began, DateTimeOffset Ended, string Url, string Why);

/// <summary>The request loop of a load-generating program, in the network namespace where it was started.</summary>
internal static class RequestLoop
{
    /// <summary>
    /// Asks for the URLs in turn, one request after the other, each on a new connection, until the program's input ends. Any response
    /// counts, because the asked servers may have no page.
    /// </summary>
    /// <returns>How many were answered.</returns>
    internal static async Task<int> RunAsync(string[] urls, TimeSpan timeout, TimeSpan pause, Action<LostRequest> lose)
    {
        // The console's own reader blocks its caller, whatever its name says.
        using var input = new StreamReader(Console.OpenStandardInput());
        var ended = Task.Run(input.ReadToEnd);
        using var handler = new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.Zero };
        using var http = new HttpClient(handler) { Timeout = timeout };
        var succeeded = 0;
        for (var turn = 0; !ended.IsCompleted; turn++)
        {
            var (url, began) = (urls[turn % urls.Length], TimeProvider.System.GetUtcNow());
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { ConnectionClose = true } };
                using var response = await http.SendAsync(request);
                succeeded++;
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException or SocketException)
            {
                // HttpClient does not wrap the error of a connection that is reset right after the handshake.
                lose(new(began, TimeProvider.System.GetUtcNow(), url, e.Message.ReplaceLineEndings(" ")));
            }

            await Task.Delay(pause, TimeProvider.System);
        }

        return succeeded;
    }
}
