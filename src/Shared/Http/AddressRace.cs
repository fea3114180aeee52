using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Shared.Http;

/// <summary>
/// Happy Eyeballs (RFC 8305): an attempt for the next address starts while the earlier ones go on, and the first connection wins. .NET 10
/// tries one address after another, so an address that loses packets uses up the caller's whole timeout.
/// </summary>
internal sealed class AddressRace(Func<IPAddress, CancellationToken, Task<Socket>> connect, TimeProvider time)
{
    /// <summary>The Connection Attempt Delay of section 5. A failure starts the next attempt at once.</summary>
    internal static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The time for the silent addresses after another one has refused. It covers two lost SYN packets. Without this limit the caller
    /// would report its own timeout, and not the closed port.
    /// </summary>
    internal static readonly TimeSpan TimeoutAfterRefusal = TimeSpan.FromSeconds(4);

    /// <param name="addresses">In the resolver's order of preference (RFC 6724).</param>
    /// <exception cref="SocketException">No address accepts the connection.</exception>
    internal async Task<Socket> RunAsync(IPAddress[] addresses, CancellationToken stop)
    {
        var (waiting, running) = (Interleave(addresses), new List<Task<Socket>>());
        SocketException? failure = null;
        using var race = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            while (waiting.Count + running.Count > 0)
            {
                if (waiting.TryDequeue(out var address))
                    running.Add(connect(address, race.Token));
                var ended = await Task.WhenAny([.. running, Task.Delay(ChooseWait(waiting.Count, failure), time, race.Token)]);
                stop.ThrowIfCancellationRequested();
                if (ended is Task<Socket> attempt)
                {
                    running.Remove(attempt);
                    if (attempt.Exception?.InnerException is not SocketException failed)
                        return await attempt;
                    failure = failure is null || Rank(failed) > Rank(failure) ? failed : failure;
                }
                else if (waiting.Count == 0)
                {
                    break;
                }
            }

            throw failure ?? new SocketException((int)SocketError.HostNotFound);
        }
        finally
        {
            await race.CancelAsync();
            await CloseAsync(running);
        }
    }

    /// <summary>The families take turns (section 4), so that many dead addresses of one family do not delay the other.</summary>
    private static Queue<IPAddress> Interleave(IPAddress[] addresses)
    {
        var preferred = Array.FindAll(addresses, address => address.AddressFamily == addresses[0].AddressFamily);
        var others = Array.FindAll(addresses, address => address.AddressFamily != addresses[0].AddressFamily);
        var order = new Queue<IPAddress>();
        for (var at = 0; order.Count < addresses.Length; at++)
        {
            if (at < preferred.Length)
                order.Enqueue(preferred[at]);
            if (at < others.Length)
                order.Enqueue(others[at]);
        }

        return order;
    }

    private static TimeSpan ChooseWait(int waiting, SocketException? failure)
    {
        if (waiting > 0)
            return AttemptDelay;
        return failure?.SocketErrorCode == SocketError.ConnectionRefused ? TimeoutAfterRefusal : Timeout.InfiniteTimeSpan;
    }

    /// <summary>A reply of the host says most about the cause, and the lack of a whole address family on this host says least.</summary>
    private static int Rank(SocketException failure) => failure.SocketErrorCode switch
    {
        SocketError.ConnectionRefused => 2,
        SocketError.NetworkUnreachable or SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported => 0,
        _ => 1,
    };

    /// <summary>An attempt may have succeeded before it was cancelled.</summary>
    private static async Task CloseAsync(List<Task<Socket>> cancelled)
    {
        foreach (var attempt in cancelled)
        {
            await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (attempt.IsCompletedSuccessfully)
                (await attempt).Dispose();
        }
    }
}
