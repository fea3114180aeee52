using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>Responds to HTTP-01 on the loopback in a proxy's place.</summary>
internal sealed class ChallengeServer : IAsyncDisposable
{
    private readonly CancellationTokenSource stopping = new();
    private readonly TcpListener listener;
    private readonly Task serving;

    internal ChallengeServer(int port, CertificateTable table)
    {
        listener = new(IPAddress.Loopback, port);
        listener.Start();
        serving = ServeAsync(table, stopping.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
        listener.Dispose();
        stopping.Dispose();
    }

    private async Task ServeAsync(CertificateTable table, CancellationToken stop)
    {
        while (true)
        {
            using var client = await listener.AcceptTcpClientAsync(stop);
            using var reader = new StreamReader(client.GetStream());
            var path = (await reader.ReadLineAsync(stop))!.Split(' ')[1];
            while (await reader.ReadLineAsync(stop) is { Length: > 0 })
            {
                // Closing with unread headers would reset the connection.
            }

            var body = table.Challenges.GetValueOrDefault(path["/.well-known/acme-challenge/".Length..], "");
            var response = $"HTTP/1.0 200 OK\r\nContent-Length: {body.Length}\r\n\r\n{body}";
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(response), stop);
        }
    }
}
