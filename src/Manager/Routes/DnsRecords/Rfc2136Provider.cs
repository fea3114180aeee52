using System.Buffers.Binary;
using System.Net.Sockets;
using System.Security.Cryptography;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>Sends signed updates to the operator's own name server, over TCP.</summary>
internal sealed class Rfc2136Provider(UpdateServer server, int ttl, TimeProvider time) : IDnsProvider
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The server makes all changes of one message, or none.</summary>
    public async Task ChangeAsync(RecordChange change, CancellationToken stop)
    {
        try
        {
            await SendAsync(change, stop);
        }
        catch (DnsException refused) when (refused.InnerException is null && change is { Kept: [_, ..], Added: [_, ..], Removed: [_, ..] })
        {
            await SendAsync(change with { Added = [] }, stop);
            throw;
        }
    }

    private async Task SendAsync(RecordChange change, CancellationToken stop)
    {
        if (change.Zone is null)
            throw new DnsException($"the name server {server} does not respond, or has no zone for {change.Name}");
        var id = (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue);
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            var response = await ExchangeAsync(UpdateMessage.Write(id, change, ttl, server, time.GetUtcNow()), deadline.Token);
            if (UpdateMessage.FindRefusal(response, id) is { } refusal)
                throw new DnsException($"the name server {server} has not changed {change.Name} in the zone {change.Zone}: {refusal}");
        }
        catch (Exception failure) when (failure is SocketException or IOException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            var reason = failure is SocketException ? failure.Message : "no response";
            throw new DnsException($"the name server {server} cannot be reached over TCP: {reason}", failure);
        }
    }

    private async Task<byte[]> ExchangeAsync(byte[] request, CancellationToken stop)
    {
        await using var stream = new NetworkStream(await TcpDialer.ConnectAsync(server.Address, stop), ownsSocket: true);
        var length = new byte[sizeof(ushort)];
        await stream.WriteAsync((byte[])[.. UpdateMessage.Short(request.Length), .. request], stop);
        await stream.ReadExactlyAsync(length, stop);
        var response = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(response, stop);
        return response;
    }
}
