using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Worker.Engine.Api.Streams;

/// <summary>
/// Separates a program's output from the HTTP response head before it. docker-py, and Ansible with it, read the head through a buffer and
/// everything after it directly from the socket, so they lose output that arrives together with the head.
/// </summary>
internal static class ResponseHead
{
    /// <summary>The time that a client may take to read the head. One that takes longer gets the output all the same.</summary>
    internal static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>Returns when the client has read what was sent until now. Over TCP this cannot be known, so it returns at once.</summary>
    internal static async Task WaitUntilReadAsync(HijackedConnection client, TimeProvider time)
    {
        if (client.Socket is not { AddressFamily: AddressFamily.Unix } socket)
            return;
        var began = time.GetTimestamp();
        while (
            !SocketQueue.IsRead(socket.SafeHandle) && time.GetElapsedTime(began) < ReadTimeout && !client.Stopping.IsCancellationRequested)
            await Task.Delay(PollInterval, time, CancellationToken.None);
    }
}
