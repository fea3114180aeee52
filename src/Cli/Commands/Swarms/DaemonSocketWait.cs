using System.Net.Sockets;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary>Lets the first command on a new host follow <c>orch daemon &amp;</c> at once, before the socket exists.</summary>
internal static class DaemonSocketWait
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan NoticeDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Waits only for a unix socket. From then on the daemon's backlog holds a request until the daemon is ready.</summary>
    /// <exception cref="EngineUnreachableException">The socket was not opened in time, or the user may not use it.</exception>
    internal static async Task WaitForDaemonAsync(this Invocation call, CancellationToken stop)
    {
        var (time, address, isAnnounced) = (call.Shell.Time, call.Client.Address, false);
        var began = time.GetTimestamp();
        while (address is { Tcp: null, Ssh: null })
        {
            try
            {
                call.Client.Connect(stop).Dispose();
                return;
            }
            catch (EngineUnreachableException e) when (time.GetElapsedTime(began) < Timeout
                && e.InnerException is SocketException { SocketErrorCode: not SocketError.AccessDenied })
            {
                if (!isAnnounced && time.GetElapsedTime(began) >= NoticeDelay)
                {
                    await call.WarnAsync([$"Waiting up to {Timeout.TotalSeconds:F0} seconds for a daemon at {address.Url}"]);
                    isAnnounced = true;
                }

                await Task.Delay(PollInterval, time, stop);
            }
        }
    }
}
